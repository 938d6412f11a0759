# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Choose the Kubespray releases that an upgrade passes through, from those in its repository."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix

from ..._checks.commands import playbook
from ..._files.state.store import StateError
from ..._inventory import deployed
from ..._kubespray import collection, versions
from ..._kubespray.installation import origin, release
from ..._kubespray.installation import proxy as _proxy
from ..._text.words import MistakesError

MADE_BY, WANTED = "k8n_upgrade_from", "kubespray_version"
_RELEASE = re.compile(r"refs/tags/(v[0-9]+\.[0-9]+\.[0-9]+)")


class Route(NamedTuple):
    """The releases from the deployed Kubespray release to the target one.

    `tags` has the kubespray_version of each: a tag, or NAME@COMMIT for a supported release without one. `kubernetes`
    is the cluster's Kubernetes version, or "" if unknown.
    """

    source: str
    tags: tuple[str, ...]
    kubernetes: str


def find(folder: Path, made_by: str, version: str, source: str, proxy: str) -> Route:
    """Return the upgrade route for the cluster whose inventory is in `folder`.

    The other arguments are user options, or "" if unset. Raises MistakesError with all errors.
    """
    current = release.record((folder / release.HOME / release.CURRENT).resolve()) or {}
    installed = current.get("origin", {})
    # Default to the repository from which k8n.cluster.controller installed the current Kubespray.
    known = installed["place"] if installed.get("kind") in ("tag", "branch") else ""
    source = source or known or collection.SOURCE
    mistakes = [*_proxy.mistakes(proxy), *origin.source_mistakes(source)]
    refs = None
    try:
        refs = None if mistakes else origin.remote_refs(source, proxy)
    except origin.OriginError as exc:
        mistakes.append(str(exc))
    made_by, kubernetes = _made_by(folder, made_by, current, mistakes)
    tags = () if refs is None else between(refs, source, made_by, version, mistakes)
    if mistakes:
        raise MistakesError(*mistakes)
    return Route(source, tags, kubernetes)


def _made_by(
    folder: Path, given: str, current: Mapping[str, Any], mistakes: list[str]
) -> tuple[str, str]:
    """Return the deployed Kubespray release and Kubernetes version, or empty strings after adding to `mistakes`.

    `current` is the controller role's record of the installed Kubespray.
    """
    try:
        record = deployed.STATE.read(folder)
    except StateError as exc:
        mistakes.append(str(exc))
        return "", ""
    recorded = record.versions if record else {}
    found = (collection.number_of(given) or given or recorded.get("kubespray", "")).removeprefix(
        "v"
    )
    selected = collection.selecting(found)
    installed = {} if given or current.get("kubespray") != found else current["origin"]
    if not found:
        mistakes.append(
            f"{folder / deployed.FILE} does not record which Kubespray release deployed this cluster. Adopt it, or "
            f"name the release with -e {MADE_BY}=TAG."
            + Fix("", [playbook("adopt", purpose="With that Kubespray release installed")])
        )
    elif installed.get("kind") in ("path", "branch") and installed[
        "identity"
    ] != collection.revision(selected):
        mistakes.append(
            f"This cluster was deployed from {installed['place']} ({installed['version']}), not from "
            "a Kubespray release, so an upgrade would drop any local changes. If there are none, add: -e "
            f"{MADE_BY}={selected}."
        )
    else:
        # If the user names a different Kubespray than deployed.json, as after a manual upgrade, the Kubernetes version
        # in that file is out of date too.
        is_present = recorded.get("kubespray", found) == found
        return selected, recorded.get("kubernetes", "") if is_present else ""
    return "", ""


def between(
    refs: Mapping[str, str], source: str, made_by: str, wanted: str, mistakes: list[str]
) -> tuple[str, ...]:
    """Return the releases from `made_by` ("" if unknown) to `wanted` ("" for the newest).

    Kubespray cannot skip a minor release, so the route includes the newest patch of each one in between. Errors are
    added to `mistakes`.
    """
    order = _releases(refs)
    if not order:
        mistakes.append(f"k8n_kubespray_source: {source} has no release tags.")
        return ()
    newest = next(reversed(order))
    wanted = wanted or newest
    goal, commit = (wanted, "") if wanted in order else collection.pinned(wanted)
    if made_by and made_by not in order:
        mistakes.append(
            f"This cluster was deployed with Kubespray {made_by}, which is not a release in {source}. Name the "
            f"closest release: -e {MADE_BY}=TAG."
        )
    if goal not in order:
        mistakes.append(
            f"{WANTED} is '{goal}', which is not a release in {source}; the newest is {newest}."
        )
        return ()
    try:
        if commit:
            origin.compared(origin.of_refs(refs, goal, source), commit)
    except origin.OriginError as exc:
        mistakes.append(str(exc))
    if made_by not in order or made_by == goal:
        return (goal,)
    first, last = order[made_by], order[goal]
    if last < first:
        mistakes.append(
            f"{WANTED} is {goal}, but this cluster was deployed with {made_by}: Kubespray cannot downgrade. Name a "
            "later release, or omit the variable for the newest."
        )
    latest = {version[:2]: tag for tag, version in order.items()}
    return (made_by, *(tag for minor, tag in latest.items() if first[:2] < minor < last[:2]), goal)


def _releases(refs: Mapping[str, str]) -> dict[str, tuple[int, ...]]:
    """Map the kubespray_version of each release in a repository to its version, oldest first.

    A supported commit counts as a release if the repository has its branch. It comes after a tag of the same version,
    so that the route takes the tested one.
    """
    found = {each[1]: each[1] for each in map(_RELEASE.fullmatch, refs) if each}
    for number, selected in collection.SUPPORTED.items():
        name, commit = collection.pinned(selected)
        if commit and f"refs/heads/{name}" in refs:
            found[selected] = number
    numbers = {selected: tuple(versions.order(text)[0]) for selected, text in found.items()}
    return dict(sorted(numbers.items(), key=lambda each: each[1]))

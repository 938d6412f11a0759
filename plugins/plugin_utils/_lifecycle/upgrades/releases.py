# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Evaluate a Kubespray release for an inventory, and find the variables that change meaning between releases."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix

from ..._kubespray import collection, variable_names, versions
from ..._kubespray.contract import check
from ..._kubespray.contract.declared import File, Role, Search
from ..._kubespray.index import source
from ..._kubespray.installation import pythons
from ..._kubespray.settings import unread
from ..._kubespray.settings.unread import Unread
from ..._kubespray.settings.values import Values
from ..._text import secrets
from .route import MADE_BY

# Variables that describe a release's content, and therefore differ in every release.
_CONTENT = re.compile(r"_(versions?|checksums?|image_tag|image_repo|url)$|^downloads$")
_ADD_ON = re.compile(r"_enabled$|^(enable|deploy)_")


class Release(NamedTuple):
    """A Kubespray release, evaluated with this inventory.

    `engine` is the container engine and its version. `etcd_from` lists the minimum etcd versions for an upgrade.
    `python` is the local Python that can run the release; if there is none, it is "" and `trouble` has the reason and
    the fix. `untested` is the warning for a release that is newer than the supported ones, or "".
    """

    tag: str
    values: Values
    known: variable_names.Known
    plugins: frozenset[str]
    kubernetes: versions.Kubernetes
    etcd: str
    etcd_from: tuple[str, ...]
    engine: str
    ansible_core: str
    python: str
    trouble: str
    untested: str

    @property
    def name(self) -> str:
        """The tag, or the branch with an abbreviated commit."""
        name, commit = collection.pinned(self.tag)
        return f"{name}@{commit[:9]}" if commit else name


class Changes(NamedTuple):
    """The differences between two releases that affect an inventory.

    `add_ons` and `settings` are variables that the inventory sets and the new release no longer reads. `others` counts
    the removed variables that are not set. `defaults` maps each changed default that the inventory does not override to
    (old, new), which are None for a secret. `plugin` is the network plugin if it was removed, or "".
    """

    add_ons: list[Unread]
    settings: list[Unread]
    others: int
    defaults: dict[str, tuple[Any, Any]]
    plugin: str


def read(tag: str, root: Path, values: Values, search_path: str) -> Release:
    """Read the release in `root`, with a control plane host's variables in `values`.

    Raises KubesprayError and OSError.
    """
    kubespray = collection.read(root)
    engine = values.text("container_manager") or ""
    python, trouble = "", ""
    try:
        python = pythons.wanted(kubespray, "", search_path).text
    except pythons.PythonError as exc:
        fix = Fix(exc.args[0])
        trouble = Fix(" ".join(fix.text.split()), fix.commands)
        if pythons.is_too_old(kubespray.ansible_core):
            trouble = (
                f"This collection does not run on ansible-core {kubespray.window}. Run this step with Kubespray's "
                "own upgrade-cluster.yml, in a venv with its requirements.txt; then continue with -e "
                f"{MADE_BY}={tag}."
            )
    return Release(
        tag,
        values,
        variable_names.known(root),
        frozenset(path.name for path in root.glob(f"roles/{Role.PLUGINS}/*")),
        versions.read(kubespray.version, values.text("kube_version"), values.raw),
        values.text("etcd_version") or "?",
        etcd_from(root),
        f"{engine} {values.text(f'{engine}_version') or '?'}",
        kubespray.window,
        python,
        trouble,
        _untested(kubespray),
    )


def _untested(kubespray: collection.Kubespray) -> str:
    warning = check.untested(kubespray.version)
    if warning and (items := check.missing(kubespray.path, "plan")):
        warning += (
            f" It lacks {check.lacking(items)}. So plan and apply refuse it, and this report may be incomplete: "
            "update k8n.cluster before this step."
        )
    return warning


def etcd_from(root: Path) -> tuple[str, ...]:
    """Return the minimum etcd versions that the Kubespray in `root` accepts. Raises KubesprayError and OSError."""
    index = source.of(root)
    tasks = map(index.text, index.matching(File.ETCD_TASKS))
    return tuple(each for text in tasks for each in re.findall(Search.ETCD_FROM, text))


def changes(old: Release, new: Release, given: Mapping[str, Any], directory: Path) -> Changes:
    """Compare two releases. `given` holds the variables from the command line and the inventory in `directory`."""
    gone = variable_names.removed(old.known.names, new.known)
    # Keep the removed variables that the user sets, unless the value is empty or false. One that is missing from
    # `given`, because only some hosts have it, counts if a file sets it.
    here = [
        each
        for each in _placed(gone, directory)
        if (given[each.name] not in unread.NOTHING if each.name in given else each.places)
    ]
    add_ons = [
        each
        for each in here
        if _ADD_ON.search(each.name) and boolean(given.get(each.name), strict=False)
    ]
    plugin = old.values.text("kube_network_plugin") or ""
    return Changes(
        add_ons,
        [each for each in here if each not in add_ons],
        len(gone) - len(here),
        dict(_defaults(old, new, plugin)),
        plugin if plugin in old.plugins - new.plugins else "",
    )


def pins(release: Release, given: Iterable[str], directory: Path) -> list[Unread]:
    """Return the version variables that the inventory pins, overriding every release's default."""
    names = (each for each in given if each.endswith("_version") and each in release.known.names)
    return _placed(dict.fromkeys(names, ()), directory)


def _placed(names: Mapping[str, Iterable[str]], directory: Path) -> list[Unread]:
    """Return each variable with the lines that set it and its possible new name."""
    places = unread.places(directory, names)
    return [
        Unread(name, next(iter(guesses), ""), tuple(places.get(name, ())))
        for name, guesses in names.items()
    ]


def _defaults(old: Release, new: Release, plugin: str) -> Iterator[tuple[str, tuple[Any, Any]]]:
    """Yield the defaults that differ between the releases, except those of other network plugins.

    Variables that the inventory sets are equal in both releases, so they never appear.
    """
    others = tuple(f"{each.replace('-', '_')}_" for each in new.plugins - {plugin})
    for name in sorted(old.known.names & new.known.names):
        before, after = old.values.raw(name), new.values.raw(name)
        if before == after or None in (before, after):
            continue
        if name.startswith(others) or _CONTENT.search(name):
            continue
        if secrets.in_name(f"{name} {before} {after}"):
            # Do not evaluate a possible secret, because a lookup in it could generate a new password.
            yield name, (None, None)
        elif (was := old.values.get(name)) != (now := new.values.get(name)):
            yield name, (was, now)


def minors(runs: str, there: versions.Kubernetes) -> list[str]:
    """Return the Kubernetes versions to upgrade through, starting after `runs`. kubeadm cannot skip a minor release."""
    wanted = None if there.missing else there.wanted
    goal = wanted or (there.known or ("?",))[-1]
    between = {
        versions.minor(each): each
        for each in there.known
        if versions.minor(runs) < versions.minor(each) < versions.minor(goal)
    }
    return [*between.values(), goal]

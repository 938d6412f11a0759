# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Format an upgrade path: a table of all releases, then each step with its changes and commands."""

from __future__ import annotations

import itertools
import shlex
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix

from ..._checks.deployed.model import ADOPT, APPLY, PLAN
from ..._checks.settings.kept import UPGRADE
from ..._cluster_dir import record
from ..._inventory import deployed
from ..._kubespray import versions
from ..._kubespray.collection import SOURCE
from ..._kubespray.settings.unread import Unread
from ..._text.fixes import command_lines
from ..._text.lines import counted, table, wrapped
from ..._text.outside import show
from ..._text.words import some
from . import releases
from .releases import Changes, Release
from .route import WANTED

_HEAD = ("", "KUBESPRAY", "KUBERNETES", "ETCD", "ENGINE", "ANSIBLE-CORE", "PYTHON")
_RULE = "You can skip patch releases, but not minor releases: see Kubespray's docs/operations/upgrades.md."
_MOST = 8


class Step(NamedTuple):
    """An upgrade from one Kubespray release to the next.

    `runs` is the Kubernetes version before the step, and `kubernetes` lists the versions to upgrade through, in order.
    """

    before: Release
    after: Release
    runs: str
    kubernetes: Sequence[str]
    changes: Changes


def steps(
    stops: Sequence[Release], runs: str, given: Mapping[str, Any], folder: Path
) -> Iterator[Step]:
    """Yield a step for each pair of consecutive releases in `stops`, which starts with the deployed release.

    `runs` is the cluster's Kubernetes version, or "" for the default of that release.
    """
    runs = runs or str(stops[0].kubernetes.wanted)
    for before, after in itertools.pairwise(stops):
        kubernetes = releases.minors(runs, after.kubernetes)
        changes = releases.changes(before, after, given, folder)
        yield Step(before, after, runs, kubernetes, changes)
        runs = kubernetes[-1]


def lines(
    found: Sequence[Step], pins: Sequence[Unread], source: str, folder: Path, columns: int
) -> Iterator[str]:
    """Yield the output lines of an upgrade path.

    `pins` are the versions pinned in the inventory, `source` is Kubespray's repository, and `folder` is the inventory
    directory.
    """
    first, last = found[0], found[-1]
    yield (
        f"UPGRADE PATH: Kubespray {first.before.name} to {last.after.name}, {counted(len(found), 'step')}. Nothing was "
        "changed.\n"
    )
    rows = [("now", *_row(first.before, first.runs))]
    for number, step in enumerate(found, 1):
        rows.append((f"{number}.", *_row(step.after, step.kubernetes[-1])))
    yield from table(_HEAD, rows)
    yield ""
    yield from wrapped(_RULE, columns, "")
    if pins:
        yield from wrapped(
            f"Pinned in your inventory, so not upgraded with Kubespray: {_named(pins)}.",
            columns,
            "",
        )
    for number, step in enumerate(found, 1):
        yield f"\n{number}. {step.before.name} to {step.after.name}"
        for fix in map(Fix, _sentences(step)):
            begin, *rest = wrapped(fix.text, columns, "     ")
            yield from (f"   - {begin.lstrip()}", *rest)
            yield from command_lines(fix.commands, "     ", columns)
        if step.after.python and not step.changes.plugin:
            yield ""
            yield from (f"   {each}" for each in _commands(step, source, folder))


def _row(release: Release, kubernetes: str) -> tuple[str, ...]:
    python = release.python or "none"
    name = f"{release.name} (untested)" if release.untested else release.name
    return name, kubernetes, release.etcd, release.engine, release.ansible_core, python


def _sentences(step: Step) -> Iterator[str]:
    old, new, changes = step.before, step.after, step.changes
    if new.untested:
        yield new.untested
    if new.trouble:
        yield new.trouble
    if new.kubernetes.missing:
        etcd = (
            " Then run upgrade_path again: the etcd version, and whether it can be rolled back, "
            "depend on the Kubernetes version."
            if not versions.minor(new.etcd)
            else ""
        )
        yield f"{new.kubernetes.sentence} {versions.fix_for(new.kubernetes)}{etcd}"
    if changes.plugin:
        yield (
            f"The network plugin {changes.plugin} is no longer in Kubespray, which has no playbook to replace it on a "
            "live cluster: this cluster cannot upgrade to this release."
        )
    if len({versions.minor(old.etcd), versions.minor(new.etcd)} - {()}) > 1:
        yield _etcd(old, new)
    if changes.add_ons:
        yield (
            f"Enabled in your inventory, but removed from Kubespray: {_named(changes.add_ons)}. These add-ons stay "
            "installed and are no longer upgraded."
        )
    if changes.settings:
        yield f"Set in your inventory, but no longer used by Kubespray: {_named(changes.settings)}."
    if changes.defaults:
        values = (
            # Show only the name of a list or mapping, whose value would be too long.
            f"{name} (from {show(was)} to {show(now)})" if isinstance(now, (str, int)) else name
            for name, (was, now) in changes.defaults.items()
        )
        yield f"Changed defaults that your inventory does not override: {some(values, _MOST)}."
    if changes.others:
        yield f"Removed from Kubespray, and not set in your inventory: {counted(changes.others, 'variable')}."


def _etcd(old: Release, new: Release) -> str:
    was, now = versions.minor(old.etcd), versions.minor(new.etcd)
    least = next((each for each in new.etcd_from if versions.minor(each) == was), "")
    before = f" Every member must first run {least} or newer; {old.name} installs {old.etcd}."
    if versions.order(old.etcd) < versions.order(least):
        before += f" Set etcd_version: {least}, and run that release's upgrade_cluster again."
    return (
        f"etcd {old.etcd} to {new.etcd} cannot be undone: the snapshot restores only the "
        f"data.{before if least else ''} See also etcd's upgrade requirements: "
        f"https://etcd.io/docs/v{now[0]}.{now[1]}/upgrades/upgrade_{now[0]}_{now[1]}/"
    )


def _named(variables: Sequence[Unread]) -> str:
    """List the variables, each with the first line that sets it and its possible new name."""

    def named(each: Unread) -> str:
        meant = [f"possibly renamed to {each.meant}"] if each.meant else []
        known = "; ".join((*each.places[:1], *meant))
        return f"{each.name} ({known})" if known else each.name

    return some(map(named, variables), _MOST)


def _commands(step: Step, source: str, folder: Path) -> Iterator[str]:
    repository = f" -e {shlex.quote(f'k8n_kubespray_source={source}')}" if source != SOURCE else ""
    tag = f"{WANTED}={step.after.tag}"
    # plan and apply need this record. Without it, the upgrade runs Kubespray's playbook directly.
    is_recorded = (folder / deployed.FILE).is_file()
    if not is_recorded:
        yield "ansible-playbook k8n.cluster.snapshot -b"
    yield f"ansible-playbook k8n.cluster.controller -e k8n_dir=. -e {tag}{repository}"
    yield ". ./activate"
    if (folder / record.FILE).is_file():
        yield "ansible-playbook k8n.cluster.init -e k8n_dir=."
    versions = (*(f" -e kube_version={version}" for version in step.kubernetes[:-1]), "")
    commands = [PLAN, APPLY] if is_recorded else [UPGRADE]
    yield from (f"{command}{version}" for version in versions for command in commands)
    if not is_recorded:
        yield ADOPT

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Everything that a plan depends on, read once: the inventory, the options, the records and the hosts."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block, fix_of

from .._ansible.refused import RefusedError
from .._ansible.settled import Settled
from .._checks import levels
from .._checks.deployed import drift, gather, situation
from .._checks.deployed.situation import Situation
from .._checks.settings.wanted import Wanted, is_upgrade, wanted_by
from .._files.snapshots import store
from .._files.snapshots.options import Options as SnapshotOptions
from .._files.snapshots.options import StoreError
from .._files.state import operation
from .._inventory import deployed, roles
from .._kubespray import collection
from .._kubespray.settings import chosen, recorded
from .._kubespray.settings.history import History
from .._kubespray.settings.values import Values
from .._live.cluster import Cluster
from .._text.words import some
from . import (
    cert_manager,
    changes,
    drains,
    guard,
    health,
    model,
    obstacles,
    options,
    releases,
    upgrade,
)
from .api_risks import Risk
from .effects.planning import Effects
from .effects.verdicts import Verdict
from .runtimes import Runtimes, inspected


class SettingsDiff(NamedTuple):
    """The present settings against the deployed ones."""

    digests: chosen.Digests
    changed: changes.Changes
    risks: Sequence[Risk] = ()
    lines: Sequence[str] = ()
    uncompared: Sequence[str] = ()
    history: History | None = None
    open: Mapping[str, Verdict] = {}


@dataclass(frozen=True)
class View:
    # What the user asks for.
    folder: Path
    groups: Mapping[str, Sequence[str]]
    hostvars: Mapping[str, Any]
    given: options.Options
    wanted: Wanted
    # The installed Kubespray, if the cluster is to be upgraded to it.
    release: obstacles.Release | None
    kubespray_path: Path
    # The namespace that Kubespray would delete. Evaluated on demand, because that loads its roles.
    deleted_namespace: Callable[[], str]

    # What is only recorded.
    record: deployed.Deployed | None
    stored: model.Plan | None
    begun: operation.Upgrade | None
    is_applying: bool
    snapshot: Path | None

    # What the hosts show. The last four come from settings_probe, kubeadm_state, deprecated_apis and drain_forecast.
    cluster: Cluster
    lost: Mapping[str, Problem]
    situation: Situation
    findings: health.Health
    files: Mapping[str, drift.Settings]
    runtimes: Sequence[Runtimes]
    observed: Mapping[str, Any]
    states: Mapping[str, Any]
    apis: Mapping[str, Any]
    forecast: Mapping[str, Any]

    # How those differ.
    conflicts: Sequence[Problem]
    drifted: Mapping[str, Sequence[drift.Difference]]
    settings: SettingsDiff
    effects: Effects

    @property
    def is_upgrading(self) -> bool:
        return bool(self.begun and self.release)

    @property
    def digest(self) -> str:
        """A saved plan is out of date once this changes."""
        hosts = {
            name: [sorted(host.groups), sorted(self.cluster.addresses(name))]
            for name, host in self.cluster.hosts.items()
        }
        wanted = self.wanted
        return model.digest(
            hosts, dict(wanted.settings), wanted.kubernetes, wanted.kubespray, self.settings.digests
        )


def read(
    task: Any,
    loader: Any,
    arguments: Mapping[str, Any],
    task_vars: Mapping[str, Any],
    limited: bool,
) -> View:
    """From the arguments of cluster_plan. limited: the run has --limit. Raises RefusedError and StateError."""
    groups, hostvars = task_vars["groups"], task_vars["hostvars"]
    wishes, host_checks = _check_levels(arguments)
    cluster, lost = _whole_cluster(arguments, groups, hostvars, wishes, limited)
    folder = Path(str(hostvars[next(iter(cluster.hosts))]["inventory_dir"]))
    record = deployed.STATE.read(folder)
    stored = model.STATE.read(folder)
    wanted = wanted_by(groups, {}, arguments["settings"])
    baseline = drift.finished(drift.STATE.read(folder) or {}, record)
    upgrades = is_upgrade(record, wanted)
    operations = operation.read(folder)
    begun, is_applying = operations.upgrade, bool(operations.started)
    # What an unfinished upgrade has changed is not drift.
    drifted = {} if begun and upgrades else drift.changed(baseline, arguments["probes"])
    findings = health.evaluate(
        cluster, lost, drifted, wishes.levels, host_checks, is_applying=is_applying
    )
    given = options.read(load_extra_vars(loader), Settled(hostvars[next(iter(cluster.hosts))]))
    # A play keyword does not see the inventory's variables.
    if upgrades and "serial" in {*task.get_play().vars, *load_extra_vars(loader)}:
        given = given._replace(serial=Values(task_vars, loader).get("serial"))
    expected = arguments["expected"].get("settings", {})
    # Drift is repaired only on request, and an upgrade changes the templates.
    trusted = {
        name: each
        for name, each in expected.items()
        if each["is_changed"] or not (drifted or upgrades)
    }
    effects = Effects(trusted, arguments["observed"])
    settings = _settings(
        task, loader, folder, cluster, [*drifted], wanted.settings, arguments, effects
    )
    return View(
        folder=folder,
        groups=groups,
        hostvars=hostvars,
        given=given,
        wanted=wanted,
        release=_release(arguments["settings"], wanted, wishes) if record and upgrades else None,
        kubespray_path=Path(arguments["settings"]["kubespray"]["path"] if upgrades else ""),
        deleted_namespace=lambda: cert_manager.namespace(
            task, loader, groups[roles.CONTROL_PLANE][0]
        ),
        record=record,
        stored=stored,
        begun=begun,
        is_applying=is_applying,
        snapshot=_newest_snapshot(groups, hostvars),
        cluster=cluster,
        lost=lost,
        situation=situation.of_run(
            groups, hostvars, situation.installed(arguments["probes"]), cluster
        ),
        findings=findings,
        files=drift.said(arguments["probes"]),
        runtimes=inspected(arguments["runtimes"]),
        observed=arguments["observed"],
        states=arguments["states"],
        apis=arguments["apis"],
        forecast=_drains(cluster, arguments["forecast"], hostvars, given.budgets, upgrades),
        conflicts=[*_blocking(arguments["differences"])],
        drifted=drifted,
        settings=settings,
        effects=effects,
    )


def _newest_snapshot(
    groups: Mapping[str, Sequence[str]], hostvars: Mapping[str, Any]
) -> Path | None:
    try:
        return max(store.snapshots(SnapshotOptions(groups, hostvars).directory), default=None)
    except (StoreError, OSError) as exc:
        raise RefusedError("", f"Cannot list the snapshots: {exc}") from exc


def _check_levels(
    arguments: Mapping[str, Any],
) -> tuple[levels.Wishes, Mapping[str, Mapping[str, str]]]:
    try:
        wishes = levels.read(arguments["checks"], arguments["thresholds"])
        host_checks = {
            host: levels.read(checks, None).levels
            for host, checks in arguments["host_checks"].items()
        }
    except levels.LevelsError as exc:
        raise RefusedError(str(exc), "Invalid check levels or thresholds.") from exc
    return wishes, host_checks


def _whole_cluster(
    arguments: Mapping[str, Any],
    groups: Mapping[str, Sequence[str]],
    hostvars: Mapping[str, Any],
    wishes: levels.Wishes,
    limited: bool,
) -> tuple[Cluster, dict[str, Problem]]:
    now = time.time()
    cluster, lost = gather.gather(
        groups,
        hostvars,
        arguments["probes"],
        arguments["left_out"],
        wishes.thresholds,
        gather.started(arguments["started"], now),
        now,
    )
    left_out = [host for host in cluster.hosts if host in arguments["left_out"]]
    # No group of hosts has localhost, whose play is to have the steps follow.
    if left_out or (arguments["apply"] and limited):
        without = f", but --limit excludes {some(left_out)}" if left_out else ""
        raise RefusedError("", f"A plan covers the whole cluster{without}. Remove --limit.")
    return cluster, lost


def _settings(
    task: Any,
    loader: Any,
    folder: Path,
    cluster: Cluster,
    drifted: Sequence[str],
    others: Iterable[str],
    arguments: Mapping[str, Any],
    effects: Effects,
) -> SettingsDiff:
    before = recorded.STATE.read(folder)
    try:
        found = chosen.of_task(task, loader, [*cluster.hosts], others)
        if found is None:
            return SettingsDiff({}, changes.NOTHING)
        history = History(found, before, recorded.KEY.read(folder))
        risks = guard.of_task(task, loader, cluster.control_plane, arguments["states"], history)
        if before is None:
            return SettingsDiff(
                found.digests,
                changes.NOTHING._replace(compared=False, drifted=drifted),
                risks,
                history=history,
            )
        unset = changes.unset_facts(drift.said(arguments["probes"]))
        changed = changes.find(
            history,
            effects.corrected(before.hosts),
            drifted,
            unset,
            unused=effects.unused,
            removable=effects.removable,
        )
        lines = [
            f"{name}: recorded as deployed, but {why}" for name, why in effects.contradicted.items()
        ]
        for name, hosts in changed.hosts.items():
            lines += () if name in effects.contradicted else history.describe(name, hosts)
        lines += (
            f"{name}: needs no step, because it only affects how later runs work"
            for name in changed.elsewhere
        )
        return SettingsDiff(
            found.digests,
            changed,
            risks,
            lines,
            history.uncompared(),
            history,
            dict(effects.open(changed.reached)),
        )
    except (collection.KubesprayError, OSError, ValueError) as exc:
        raise RefusedError("", str(exc)) from exc


def _drains(
    cluster: Cluster,
    forecast: Mapping[str, Any],
    hostvars: Mapping[str, Any],
    accepted: Sequence[str],
    upgrades: bool,
) -> dict[str, Any]:
    """A node that has left the inventory has the variables of the group all, as localhost does."""
    hosts = cluster.host_of if upgrades else {}
    return {
        node: drains.effective(
            forecast.get(node), Settled(hostvars[hosts.get(node, "localhost")]), accepted, upgrades
        )
        for node in {*forecast, *hosts}
    }


def _release(
    settings: Mapping[str, Any], wanted: Wanted, wishes: levels.Wishes
) -> obstacles.Release:
    """What the installed Kubespray brings, by what kubespray_settings returned."""
    try:
        etcd_from = releases.etcd_from(Path(settings["kubespray"]["path"]))
    except (collection.KubesprayError, OSError) as exc:
        raise RefusedError("", str(exc)) from exc
    problems = upgrade.problems(settings["problems"], wishes.levels)
    return obstacles.Release(wanted.kubespray, wanted.kubernetes, wanted.etcd, etcd_from, problems)


def _blocking(found: Mapping[str, Any]) -> Iterator[Problem]:
    """A plan has no table of hosts, which would say who "this host" is."""
    places = {f"{host}: ": place for host, place in found.get("hosts", {}).items()}
    for where, place in {**places, "": found.get("cluster", {})}.items():
        for each in place.get("problems", ()):
            if each["severity"] == "block":
                yield block(each["id"], where + each["message"], fix_of(each))

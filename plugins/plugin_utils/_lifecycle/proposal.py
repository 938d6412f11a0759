# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Build a plan from the arguments of cluster_plan, the inventory and the stored state. Nothing is written."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any, NamedTuple

from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block, fix_of

from .._ansible.refused import RefusedError
from .._ansible.settled import Settled
from .._checks import levels
from .._checks.deployed import drift, gather, situation
from .._checks.deployed.model import CLUSTER
from .._checks.deployed.situation import Situation
from .._checks.settings import ahead, live
from .._checks.settings.kept import BY_UPGRADE, LEFT
from .._checks.settings.wanted import Wanted, is_upgrade, wanted_by
from .._files.snapshots import store
from .._files.snapshots.options import Options as SnapshotOptions
from .._files.snapshots.options import StoreError
from .._files.state import operation
from .._inventory import deployed, roles
from .._kubespray import collection, upgrade_tags
from .._kubespray.settings import chosen, recorded
from .._kubespray.settings.history import History
from .._kubespray.settings.values import Values
from .._live.cluster import Cluster
from .._live.diagnosis import Action, State
from .._text.words import some
from . import (
    cert_manager,
    changes,
    disruption,
    drains,
    guard,
    health,
    manual_edits,
    model,
    obstacles,
    options,
    plan,
    recovery,
    releases,
    removed_apis,
    upgrade,
    waves,
    way_back,
)
from .api_risks import Risk
from .effects.planning import Effects
from .effects.verdicts import Verdict
from .mid_upgrade import Remaining
from .node_roll import NodeRoll
from .step import Step
from .steps import repair
from .steps.reinstall import Reinstall


class SettingsDiff(NamedTuple):
    """The present settings against the deployed ones."""

    digests: chosen.Digests
    changed: changes.Changes
    risks: Sequence[Risk] = ()
    lines: Sequence[str] = ()
    uncompared: Sequence[str] = ()
    history: History | None = None
    open: Mapping[str, Verdict] = {}


class Proposal(NamedTuple):
    """A new plan, and what the user needs to review it."""

    plan: model.Plan
    stored: model.Plan | None
    folder: Path
    record: deployed.Deployed | None
    given: options.Options
    settings: SettingsDiff
    findings: health.Health
    optional_step: Step | None
    recovery_advice: Sequence[str]
    situation: Situation
    overwritten: Sequence[str] = ()


def propose(
    task: Any,
    loader: Any,
    arguments: Mapping[str, Any],
    task_vars: Mapping[str, Any],
    limited: bool,
) -> Proposal:
    """limited is whether the run has --limit. Raises RefusedError and StateError."""
    groups, hostvars = task_vars["groups"], task_vars["hostvars"]
    wishes, host_checks = _check_levels(arguments)
    cluster, lost = _whole_cluster(arguments, groups, hostvars, wishes, limited)
    folder = Path(str(hostvars[next(iter(cluster.hosts))]["inventory_dir"]))
    record = deployed.STATE.read(folder)
    stored = model.STATE.read(folder)
    wanted = wanted_by(groups, {}, arguments["settings"])
    hosts = {
        name: [sorted(host.groups), sorted(cluster.addresses(name))]
        for name, host in cluster.hosts.items()
    }
    baseline = drift.finished(drift.STATE.read(folder) or {}, record)
    upgrades = is_upgrade(record, wanted)
    begun = operation.read(folder).upgrade
    # What an unfinished upgrade has changed is not drift.
    drifted = {} if begun and upgrades else drift.changed(baseline, arguments["probes"])
    findings = health.evaluate(cluster, lost, drifted, wishes.levels, host_checks)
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
    offered = None if upgrades or begun else repair.step(drifted)
    changed = settings.changed._replace(
        repair=drifted if given.repair else None, full_run=given.full_run
    )
    found = (
        _blocking(arguments["differences"]),
        _drains(cluster, arguments["forecast"], hostvars, given.budgets, upgrades),
        {**groups, roles.ETCD: roles.etcd_members(groups, hostvars)},
        model.digest(
            hosts, dict(wanted.settings), wanted.kubernetes, wanted.kubespray, settings.digests
        ),
        changed,
    )
    if record and upgrades:
        release = _release(arguments["settings"], wanted, wishes)
        roll = _roll(cluster, task_vars, given.serial, arguments["settings"], settings.digests)
        roll = roll._replace(dead=[*given.dead])
        if begun:
            roll = roll.after(begun, cluster, release.kubernetes)
        made = upgrade.make(cluster, lost, record, *found, release, roll)
        made = removed_apis.checked(
            made, arguments["apis"], cluster.control_plane, release.kubernetes, given.confirmed
        )
    else:
        made = plan.make(cluster, lost, record, *found)
    made = guard.restrict(
        made, [*guard.refusals(settings.risks, given.confirmed), *effects.refusals()]
    )
    if settings.history:
        made = made._replace(
            steps=disruption.described(made.steps, settings.history, [*changed.reached], cluster)
        )
    # The follow-ups need all hosts, so they wait for the rest of the upgrade.
    if not (upgrades and given.dead):
        made = made._replace(steps=effects.attach(made.steps, [*changed.reached]))
    if any(step.configures_cluster for step in made.steps):
        kept = cert_manager.namespace(task, loader, groups[roles.CONTROL_PLANE][0])
        made = made._replace(steps=tuple(cert_manager.protected(step, kept) for step in made.steps))
    now = situation.of_run(groups, hostvars, situation.installed(arguments["probes"]), cluster)
    if now.diagnosis.blocks and now.diagnosis.action is not Action.RECOVER_MEMBERS:
        upgrading = _remaining(arguments["states"], now) if begun and upgrades else None
        made, advice = (
            _diagnosed(made, now, record, arguments["differences"], upgrading),
            list[str](),
        )
    else:
        made, advice = _with_recovery(
            made, cluster, record, groups, hostvars, now.diagnosis.hosts(State.DAMAGED)
        )
    if begun and upgrades and now.diagnosis.blocks:
        made = made._replace(steps=tuple(replace(step, verifies=False) for step in made.steps))
    if now.diagnosis.blocks:
        # Their fixes assume installed hosts.
        findings = health.Health([(CLUSTER, problem) for problem in now.problems])
    edits = manual_edits.Overwritten()
    if settings.history and made.steps:
        blank = [
            host
            for host in cluster.kubelets
            if host not in cluster.node_of or host in now.diagnosis.lost
        ]
        refused = (
            [*guard.of_new_hosts(settings.history, arguments["states"], blank)]
            if cluster.node_of
            else []
        )
        deployed_with = record.versions if record else {}
        if not (begun or given.repair or now.diagnosis.blocks) and any(
            step.configures_cluster for step in made.steps
        ):
            edits = manual_edits.find(
                settings.history,
                drift.said(arguments["probes"]),
                made.steps,
                deployed_with.get("kubernetes", ""),
            )
        # The templates of another release explain some, and so does a change of the members.
        if deployed_with.get("kubespray") == wanted.kubespray and not any(
            step.members for step in made.steps
        ):
            refused += edits.refusals(given.confirmed)
        if refused:
            made = made._replace(steps=(), refused=(*made.refused, *refused))
    optional = offered if findings.drift else None
    return Proposal(
        made, stored, folder, record, given, settings, findings, optional, advice, now, edits.lines
    )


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


def _remaining(states: Mapping[str, Any], now: Situation) -> Remaining:
    """By their files, because the API and etcd may be down."""
    servers = (
        live.control_plane(states.get(host, {}))
        for host in now.hosts.control_plane
        if host not in now.diagnosis.lost
    )
    return Remaining(
        [each["version"] for each in servers if each],
        [ahead.programs(states.get(host, {})).get("etcd") for host in now.hosts.survivors],
    )


def _diagnosed(
    made: model.Plan,
    now: Situation,
    record: deployed.Deployed | None,
    differences: Mapping[str, Any],
    upgrading: Remaining | None,
) -> model.Plan:
    """Only the action of the diagnosis. A lost host gets the versions and settings that the others have."""
    if now.diagnosis.action is not Action.REINSTALL:
        return made._replace(steps=(), refused=((now.message, now.fix),))
    step = Reinstall.of(now, record, upgrading)
    refused = [
        (each["message"], fix_of(each).text)
        for each in _blocking(differences)
        if each["id"] not in (LEFT, "cluster_member_moved", *(BY_UPGRADE if upgrading else ()))
    ]
    if not isinstance(step, Step):
        refused.append(step)
    elif not refused:
        return made._replace(steps=(step,), refused=())
    return made._replace(steps=(), refused=tuple(refused))


def _with_recovery(
    made: model.Plan,
    cluster: Cluster,
    record: deployed.Deployed | None,
    groups: Mapping[str, Sequence[str]],
    hostvars: Mapping[str, Any],
    damaged: Sequence[str],
) -> tuple[model.Plan, list[str]]:
    """Lost hosts or data override any other plan. Also returns the advice to print."""
    try:
        snapshots = store.snapshots(SnapshotOptions(groups, hostvars).directory)
    except (StoreError, OSError) as exc:
        raise RefusedError("", f"Cannot list the snapshots: {exc}") from exc
    newest = snapshots[-1] if snapshots else None
    gone = recovery.judge(cluster, record, newest)
    back = way_back.planned(cluster, record, newest, damaged)
    if isinstance(back, Step):
        made = made._replace(steps=(back,), refused=())
    elif back:
        made = made._replace(steps=(), refused=(back,))
    elif gone:
        made = made._replace(steps=(), refused=((gone.lost, gone.first), *made.refused))
    if not gone:
        return made, []
    return made, [gone.verdict] if back else [gone.title, gone.verdict, gone.way]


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


def _roll(
    cluster: Cluster,
    task_vars: Mapping[str, Any],
    serial: object,
    settings: Mapping[str, Any],
    digests: chosen.Digests,
) -> NodeRoll:
    roll = NodeRoll.of(cluster, task_vars["groups"])
    try:
        limits = waves.limits(waves.DEFAULT_SERIAL if serial is None else serial, len(roll.workers))
    except ValueError as exc:
        raise RefusedError("", str(exc)) from exc
    versions = (settings["kubespray"]["version"], settings["kube_version"])
    return roll._replace(
        limits=limits,
        names={
            host: str(
                Settled(task_vars["hostvars"][host]).get("kube_override_hostname") or host
            ).lower()
            for host in roll.workers
        },
        targets={host: model.digest(versions, digests.get(host))[:16] for host in cluster.hosts},
        cluster_tags=upgrade_tags.of_cluster(Path(settings["kubespray"]["path"])),
        resume_tags=upgrade_tags.from_first_drain(Path(settings["kubespray"]["path"])),
    )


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

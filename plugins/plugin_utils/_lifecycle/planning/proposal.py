# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Build a plan from a View, the collected state of the inventory and cluster. Nothing is written to disk."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, fix_of

from ..._ansible.refused import RefusedError
from ..._ansible.settled import Settled
from ..._checks.commands import playbook
from ..._checks.deployed.model import CLUSTER
from ..._checks.settings import templates
from ..._files.state import rollback
from ..._inventory import deployed, roles
from ..._kubespray import faults, upgrade_tags
from .. import guard, health, model
from ..draining import waves
from ..effects.model import CHECKPOINT
from ..messages import Refusal
from ..recovery import identity
from ..recovery import planning as recovery
from ..risks import calico, cert_manager, disruption, manual_edits, runtimes
from ..step import Step
from ..steps import repair
from ..steps.install import Install
from ..steps.rollback import Rollback
from ..upgrades import components, obstacles, removed_apis, upgrade
from ..upgrades.node_roll import NodeRoll
from ..view import View
from . import plan

_POLICY_ALONE: Refusal = (
    "A change of the kubelet's CPU or memory manager cannot be part of another step: it drains each node.",
    "Revert that setting, and apply the other changes first. Then set it again.",
)


class Proposal(NamedTuple):
    """A new plan, and what the user needs to review it."""

    plan: model.Plan
    view: View
    findings: health.Health
    optional_step: Step | None
    overwritten: Sequence[str]
    # Refusals that would stop apply unless the user passes it a confirmation. They are shown, but the plan keeps its
    # steps.
    foreseen: Sequence[Refusal]


_UNRECORDED: Refusal = (
    f"The hosts have a cluster, but there is no {deployed.FILE} beside the inventory to compare it with.",
    Fix(
        "If another control node has the state files, copy its .k8n directory. Otherwise create them.",
        [
            playbook(
                "deploy", purpose="If the cluster is incomplete or lacks the current settings"
            ),
            playbook("adopt", purpose="To create the state files"),
        ],
    ),
)


def propose_first(view: View) -> Proposal:
    """Return the plan of converge for a cluster without state files: its installation, or a refusal."""
    if view.situation.diagnosis.blocks:
        return propose(view)
    stored = view.stored.steps if view.stored and view.is_applying else ()
    made = model.Plan((Install(tuple(view.hosts), "deploy"),), (), "", view.digest)
    resumes = view.is_installing or any(isinstance(each, Install) for each in stored)
    if view.situation.hosts.established and not resumes:
        made = made._replace(steps=(), refused=(_UNRECORDED,))
    return Proposal(_with_faults(made, view), view, health.HEALTHY, None, (), ())


def propose(view: View) -> Proposal:
    """Return a new plan for the cluster, with the details for its review. Raises RefusedError."""
    made = recovery.first(_with_settings(_changes(view), view), view)
    diagnosis, findings = view.situation.diagnosis, view.findings
    if step := _rollback(made, view):
        return Proposal(made._replace(steps=(step,), refused=()), view, findings, None, (), ())
    if diagnosis.blocks:
        # Hosts or data are lost. Report only that diagnosis, because the fixes for the other findings assume installed
        # hosts.
        findings = health.Health([(CLUSTER, problem) for problem in view.situation.problems])
        if view.is_upgrading:
            made = made._replace(steps=tuple(replace(step, verifies=False) for step in made.steps))
    made, overwritten = _guarded(_with_faults(made, view), view)
    is_busy = view.release or view.begun or (view.is_applying and made.steps)
    is_wanted = findings.drift or view.missing_objects
    optional = repair.step(view.to_repair) if is_wanted and not is_busy else None
    foreseen = [*runtimes.foreseen(made.steps, view.runtimes, view.given.confirmed)]
    if any(step.configures_cluster or step.playbook == "scale" for step in made.steps):
        # These steps begin with preflight, which would fail on the invalid settings, so show those now.
        foreseen += (
            (each["message"], fix_of(each)) for each in view.invalid if each["severity"] == "block"
        )
        foreseen += _unusable_templates(view)
    return Proposal(made, view, findings, optional, overwritten, foreseen)


def _unusable_templates(view: View) -> Iterator[Refusal]:
    """Yield the changed settings from which Kubespray cannot render a valid file."""
    history, changed = view.settings.history, view.settings.changed.hosts
    if history and changed:
        hosts = map(history.values, {each[0] for each in changed.values() if each})
        for each in templates.evaluate(history.root, hosts, changed):
            yield each["message"], fix_of(each)


def _rollback(made: model.Plan, view: View) -> Step | None:
    """Return the rollback of an unfinished change, unless the change can resume or a recovery must come first."""
    change = view.unfinished.change
    if change is None or view.situation.diagnosis.lost:
        return None
    is_wanted = change.state == rollback.CHANGING and change.digest == made.digest
    if is_wanted and made.steps and made.steps[0].is_protected:
        return None
    return Rollback.of(change, made.digest)


def _changes(view: View) -> model.Plan:
    """Plan the upgrade, or the steps that make the hosts and settings match the inventory."""
    cluster, given, release = view.cluster, view.given, view.release
    groups = {**view.groups, roles.ETCD: roles.etcd_members(view.groups, view.hostvars)}
    changed = view.settings.changed._replace(
        repair=view.to_repair if given.repair else None, full_run=given.full_run
    )
    found = (view.conflicts, view.forecast, groups, view.digest, changed)
    if not (view.record and release):
        return plan.make(cluster, view.lost, view.record, *found, given.dead)
    made = upgrade.make(cluster, view.lost, view.record, *found, release, _roll(view, release))
    # An interrupted upgrade may have replaced some components already.
    if made.steps and view.settings.history and not view.begun:
        values = view.settings.history.values(view.control_plane[0])
        if refused := [
            *components.refusals(cluster.from_api("workloads"), values, given.confirmed)
        ]:
            return made._replace(steps=(), refused=(*made.refused, *refused))
    return removed_apis.checked(
        made, view.apis, cluster.control_plane, release.kubernetes, given.confirmed
    )


def _roll(view: View, release: obstacles.Release) -> NodeRoll:
    roll, serial = NodeRoll.of(view.cluster, view.groups), view.given.serial
    try:
        limits = waves.limits(waves.DEFAULT_SERIAL if serial is None else serial, len(roll.workers))
    except ValueError as exc:
        raise RefusedError("", str(exc)) from exc
    versions, digests = (release.kubespray, release.kubernetes), view.settings.digests
    roll = roll._replace(
        limits=limits,
        names={
            host: str(Settled(view.hostvars[host]).get("kube_override_hostname") or host).lower()
            for host in roll.workers
        },
        targets={
            host: model.digest(versions, digests.get(host))[:16] for host in view.cluster.hosts
        },
        cluster_tags=upgrade_tags.of_cluster(view.kubespray_path),
        resume_tags=upgrade_tags.from_first_drain(view.kubespray_path),
        dead=[*view.given.dead],
    )
    return roll.after(view.begun, view.cluster, release.kubernetes) if view.begun else roll


def _with_settings(made: model.Plan, view: View) -> model.Plan:
    """Add the refusals, downtime notes and follow-up actions that the changed settings cause."""
    settings = view.settings
    made = guard.restrict(
        made, [*guard.refusals(settings.risks, view.given.confirmed), *view.effects.refusals()]
    )
    steps, names = made.steps, [*settings.changed.reached]
    if settings.history:
        steps = disruption.described(steps, settings.history, names, view.cluster, view.observed)
    # Follow-up actions, such as restarts, need all hosts, so omit them from an upgrade that skips dead workers.
    if not (view.release and view.given.dead):
        first = [step for step in steps if step.postponed]
        later = first[0].postponed if first else names
        steps = (
            *view.effects.attach(first, [name for name in names if name not in later]),
            *view.effects.attach(steps[len(first) :], later),
        )
    if any(
        each["action"] == CHECKPOINT
        for step in steps
        if not step.is_protected
        for each in step.follow_ups
    ):
        return made._replace(steps=(), refused=(*made.refused, _POLICY_ALONE))
    configures = any(step.configures_cluster for step in steps)
    kept = cert_manager.namespace(view, view.control_plane[0]) if configures else ""
    return made._replace(steps=tuple(cert_manager.protected(step, kept) for step in steps))


def _with_faults(made: model.Plan, view: View) -> model.Plan:
    """Refuse the plan if a step would meet a known fault of Kubespray, and add each notice to one step."""
    if view.root is None:
        return made
    playbooks = ["cluster" if isinstance(step, Install) else step.playbook for step in made.steps]
    met = {
        name: faults.met(view.root, [name], view.groups, view.variables.of_host)
        for name in dict.fromkeys(playbooks)
    }
    if refusals := {key: way for each in met.values() for key, way in each.refusals.items()}:
        return made._replace(steps=(), refused=(*made.refused, *refusals.items()))
    steps: list[Step] = []
    for step, name in zip(made.steps, playbooks, strict=True):
        # A step with tags runs only a part of the playbook, which most faults are not in.
        notices = () if step.tags else met[name].notices
        new = [each for each in notices if not any(each in before.effects for before in steps)]
        steps.append(replace(step, effects=(*step.effects, *new)))
    return made._replace(steps=tuple(steps))


def _guarded(made: model.Plan, view: View) -> tuple[model.Plan, Sequence[str]]:
    """Refuse the plan if one of apply's guards would stop it, or if it would overwrite manual edits.

    Return the plan and the lines that describe those edits.
    """
    history, nodes, diagnosis = (
        view.settings.history,
        view.cluster.node_of,
        view.situation.diagnosis,
    )
    if not (history and made.steps):
        return made, ()
    blank = [host for host in view.cluster.kubelets if host not in nodes or host in diagnosis.lost]
    refused = [*guard.of_new_hosts(history, view.states, blank)] if nodes else []
    refused += _at_start(made.steps[0], view)
    asserted = calico.find(history, view.control_plane[0], view.observed, made.steps)
    refused += asserted.refusals
    edits, versions = manual_edits.Overwritten(), view.record.versions if view.record else {}
    if not (view.begun or view.given.repair or diagnosis.blocks) and any(
        step.configures_cluster for step in made.steps
    ):
        edits = manual_edits.find(
            history, view.files, made.steps, versions.get("kubernetes", ""), view.observed
        )
    # Refuse because of manual edits only if no other cause is possible. A different Kubespray release or a change of
    # etcd members would also make files differ from the templates.
    if versions.get("kubespray") == view.wanted.kubespray and not any(
        step.members for step in made.steps
    ):
        refused += edits.refusals(view.given.confirmed)
    lost = edits.losses(view.given.confirmed)
    steps = tuple(
        replace(step, loses=(*step.loses, *lost)) if step.configures_cluster else step
        for step in made.steps
    )
    made = made._replace(steps=() if refused else steps, refused=(*made.refused, *refused))
    others = (
        [manual_edits.NOT_COMPARED] if any(step.configures_cluster for step in made.steps) else []
    )
    return made, [*edits.lines, *others, *asserted.lines]


def _at_start(step: Step, view: View) -> Iterator[Refusal]:
    """Yield a refusal if the plan's first step would regenerate a CA or key of the existing cluster.

    Steps that change etcd or control plane hosts, and recoveries, are exempt, because they copy the existing keys to
    the hosts first.
    """
    hosts = view.situation.hosts
    if step.configures_cluster and not (
        step.members or step.control_plane or view.situation.diagnosis.blocks
    ):
        external = identity.external(hosts, view.hostvars)
        if refused := identity.refusal(hosts, hosts.found if step.is_whole_run else (), external):
            yield refused

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Plan the Kubespray runs that make a live cluster match its inventory.

Nothing here contacts a host or changes anything.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, fix_of

from ..._checks.settings.kept import LEFT
from ..._inventory.deployed import Deployed
from ..._live.cluster import Cluster
from .. import kinds
from ..context import PlanContext
from ..differences import changes, members, renewals
from ..messages import NO_NODES, Refusal
from ..model import Plan
from ..step import Step
from . import dead_workers


def make(
    cluster: Cluster,
    lost: Mapping[str, Problem],
    record: Deployed | None,
    differences: Iterable[Problem],
    forecast: Mapping[str, Any],
    groups: Mapping[str, Sequence[str]],
    made_from: str,
    changed: changes.Changes,
    accepted: Collection[str] = (),
) -> Plan:
    """Return the plan that reconciles the cluster with the inventory.

    `cluster` and `lost` come from gather(). `differences` are the findings of deployed_check, except those about etcd.
    `forecast` has the drain_forecast result of each node that is not in the inventory. `groups` are the inventory
    groups, in order. `changed` comes from changes.py. `accepted` is the value of k8n_accept_dead.
    """
    dead = [host for host in dead_workers.down(cluster, lost) if host in accepted]
    # Drop the probe results of dead workers, which may still respond over SSH, so that no step is planned for them.
    found = {host: each for host, each in cluster.found.items() if host not in dead}
    cluster = replace(cluster, found=found) if dead else cluster
    etcd = cluster.etcd_state.quorum_summary
    refused: list[Refusal] = [
        (each["message"], fix_of(each)) for each in differences if each["id"] != LEFT
    ]
    urgent = (kind.plan_urgent(cluster) for kind in kinds.KINDS)
    if not refused and (step := next(filter(None, urgent), None)):
        return Plan(tuple(dead_workers.left_out([step], dead)[0]), (), etcd, made_from)
    if cluster.nodes is None:
        # No API server listed the nodes. Also report expired certificates, which may be the cause.
        refused += [NO_NODES, *renewals.blocking(cluster, ())]
    if refused:
        return Plan((), tuple(refused), etcd, made_from)
    change = members.change(cluster, record, groups)
    context = PlanContext(cluster, lost, record, forecast, changed, _new(cluster, record), change)
    steps, refused = _reconcile(context, dead, accepted)
    return Plan(tuple(steps), tuple(refused), etcd, made_from)


def _reconcile(
    context: PlanContext, dead: Sequence[str], accepted: Collection[str]
) -> tuple[list[Step], list[Refusal]]:
    cluster, change, new = context.cluster, context.etcd_change, context.new
    refused = [*members.refused(cluster, context.record, change)] if change else []
    refused += (each for kind in kinds.KINDS for each in kind.preconditions(context))
    context = context._replace(blocked=bool(refused))
    planned = [each for kind in kinds.KINDS for each in kind.plan(context)]
    steps = kinds.in_order(each for each in planned if isinstance(each, Step))
    for kind in kinds.KINDS:
        steps = kind.amend(steps, context)
    if steps:
        exempt = [host for step in steps if not step.needs_ready_hosts for host in step.hosts]
        refused += dead_workers.unhealthy_hosts(
            cluster, context.lost, [*new, *exempt, *dead], accepted, steps
        )
        refused += members.unhealthy(cluster, change)
        refused += (each for kind in kinds.KINDS for each in kind.conflicts(steps, context))
    steps, waiting = dead_workers.left_out(steps, dead)
    if any(step.needs_valid_certificates for step in steps):
        refused += renewals.blocking(cluster, new)
    if refused:
        # After each step, verify runs, and it would fail while any of these problems remains. So drop all steps.
        steps = []
    refused += (each for each in planned if not isinstance(each, Step))
    return steps, [*refused, *waiting, *renewals.manual(cluster, new), *context.changed.refused]


def _new(cluster: Cluster, record: Deployed | None) -> list[str]:
    """Return the hosts that are not nodes yet, or that verify has not yet recorded as healthy.

    A Ready node can still be unfinished: Kubespray sets labels and taints after the node has joined.
    """
    there = cluster.node_of
    finished = {member.name for member in record.hosts} if record and record.hosts else set(there)
    return [host for host in cluster.kubelets if host not in there or host not in finished]

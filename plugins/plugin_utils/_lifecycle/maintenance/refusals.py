# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Reasons to refuse starting a maintenance, or taking its next host down."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.maintenance import (
    RUNTIME_PACKAGES,
)
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, fix_of, on_host

from ..._text.fixes import for_host
from ..._text.outside import word
from ..._text.words import some
from ..draining import drains
from ..messages import VERIFY, Refusal
from ..options import CONFIRM, DEAD
from .options import NEVER
from .plan import Plan
from .survey import Survey

# The DNS findings on other nodes that a resumed run tolerates, because CoreDNS may have run on the drained node.
_EXPLAINED = ("cluster_dns_silent", "pod_dns_failed")


def at_start(plan: Plan, forecast: Mapping[str, Any]) -> Iterator[Refusal]:
    """Yield the reasons not to start the maintenance.

    A resumed run tolerates findings and exhausted disruption budgets only if the hosts that were interrupted can be
    their cause.
    """
    survey, pending = plan.survey, plan.pending
    for host in plan.request.options.dead:
        node = survey.cluster.node_of.get(host)
        if (
            host not in plan.request.zones
            or host in plan.request.core
            or (node and node.ready == "True")
        ):
            yield (
                f"{host} is not a dead worker: it is Ready, unknown, or runs etcd or the control plane.",
                f"Remove it from {DEAD}.",
            )
    if missing := [host for host in pending if host not in plan.systems]:
        yield (
            f"Cannot inspect {some(missing)}.",
            "If a host is down, start it. Otherwise fix the error above. Then run the same command again."
            + _accepting(plan),
        )
    for host in pending:
        if host in plan.systems:
            yield from _of_host(plan, host)
    if pending:
        yield from before_batch(plan, plan.batches()[0])
    if pending and _is_unhealthy(plan):
        yield (
            "The cluster is unhealthy.",
            f"Fix the findings above before you take hosts down.{_accepting(plan)}",
        )
    elif pending and not plan.progress.active:
        yield from _of_drains(plan, forecast)


def _is_unhealthy(plan: Plan) -> bool:
    active, blocking = plan.progress.active, plan.survey.findings.blocking
    # If the interrupted hosts only need verification, nothing goes down before it, and it rechecks every finding. So do
    # not refuse here.
    if active and not any(map(plan.needs_downtime, active)):
        return False
    is_drained = not all(map(plan.survey.is_schedulable, active))
    return any(
        place not in active
        and not (is_drained and (place not in plan.request.zones or problem["id"] in _EXPLAINED))
        for place, problem in blocking
    )


def _accepting(plan: Plan) -> str:
    nodes = plan.survey.cluster.node_of
    down = [
        host
        for host, node in nodes.items()
        if node.ready != "True" and host not in plan.request.core
    ]
    is_new = {*down} - {*plan.request.options.dead}
    return f" To continue without dead workers, add: -e {DEAD}={','.join(down)}" if is_new else ""


def _of_drains(plan: Plan, forecast: Mapping[str, Any]) -> Iterator[Refusal]:
    survey, pending = plan.survey, plan.pending
    yield from untested(survey, pending)
    for host in filter(survey.node_name, pending):
        drain = plan.drain(host, forecast)
        if drain is None:
            yield f"Cannot list the pods and PodDisruptionBudgets of {host}.", VERIFY
        elif obstacle := drains.obstacle(drain):
            yield f"Cannot drain {host}: {obstacle[0]}", obstacle[1]


def _of_host(plan: Plan, host: str) -> Iterator[Refusal]:
    work, system = plan.progress.work, plan.systems[host]
    if plan.request.in_pod and plan.is_control_node(host):
        yield (
            f"Ansible is running in a pod on {host}, and the drain would evict it.",
            "Exclude that host with --limit, and maintain it from elsewhere.",
        )
    if work.update and system.package_manager not in ("apt", "dnf"):
        yield (
            f"{host} has neither apt nor dnf.",
            "Update it with a task file in k8n_maintain_tasks.",
        )
    if work.update and (unheld := [each for each in RUNTIME_PACKAGES if each in system.unheld]):
        yield (
            f"A package update on {host} could move {some(unheld)} away from the version that Kubespray supports.",
            Fix("Hold these packages.", [on_host(["apt-mark", "hold", *unheld], host)]),
        )
    for place, problem in plan.survey.findings.warnings:
        if (place, problem["id"]) == (host, "service_not_enabled") and work.reboot != NEVER:
            yield f"{host}: {problem['message']}", for_host(fix_of(problem), host)


def before_batch(plan: Plan, batch: Collection[str]) -> Iterator[Refusal]:
    """Yield refusals that protect etcd quorum and the API. No check level or waiver overrides them."""
    survey, cluster = plan.survey, plan.survey.cluster
    etcd = cluster.etcd_state
    for host in batch:
        if host in cluster.kubelets and not survey.node_name(host):
            yield f"No API server lists {host} as a node.", VERIFY
        if not plan.needs_downtime(host):
            continue
        if host in cluster.etcd and (
            {*cluster.etcd} - {host, *etcd.status}
            or {*(etcd.members or ())} - {etcd.member_of.get(host), *etcd.answering}
        ):
            yield (
                f"{host} must stay up while another etcd member is unhealthy. {etcd.quorum_summary}",
                VERIFY,
            )
        if host in cluster.control_plane and (
            down := {*cluster.control_plane} - {host, *survey.ready_servers}
        ):
            yield (
                f"{host} must stay up while the API server on {some(sorted(down))} is not ready.",
                VERIFY,
            )


def untested(survey: Survey, hosts: Collection[str]) -> Iterator[Refusal]:
    """Refuse hosts on which the workload test could not complete."""
    if found := [host for host in hosts if host in survey.untested]:
        yield (
            f"The workload test is incomplete on {some(found)}: {survey.untested[found[0]]}.",
            "Fix the cause. To maintain hosts without the test, add: -e k8n_verify_workload=false",
        )


def unconfirmed(plan: Plan, confirmed: Collection[str]) -> Iterator[Refusal]:
    """Refuse to delete pods that nothing recreates. This applies if nobody has approved the plan at a prompt."""
    pods = [pod for each in plan.loses.values() for pod in each]
    if left := [pod for pod in pods if pod not in confirmed]:
        names = ",".join(dict.fromkeys([*confirmed, *map(word, pods)]))
        yield (
            f"No controller recreates these pods, and there is no terminal to confirm their loss: {some(left)}.",
            f"Move or delete them, or leave their hosts out with --limit. To lose them, add: -e {CONFIRM}={names}",
        )

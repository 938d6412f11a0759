# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Why a roll must not start, or must not take the next host down."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.maintenance import (
    RUNTIME_PACKAGES,
)
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, fix_of, on_host

from ..._text.fixes import for_host
from ..._text.words import some
from .. import drains
from ..messages import VERIFY, Refusal
from .options import NEVER
from .plan import Plan
from .survey import Survey


def at_start(plan: Plan, forecast: Mapping[str, Any]) -> Iterator[Refusal]:
    """An interrupted host can itself cause findings and exhaust budgets, so those do not refuse a resume."""
    survey, pending = plan.survey, plan.pending
    if missing := [host for host in pending if host not in plan.systems]:
        yield (
            f"Cannot inspect {some(missing)}.",
            "If a host is down, start it. Otherwise fix the error above. Then run the same command again.",
        )
    for host in pending:
        if host in plan.systems:
            yield from _of_host(plan, host)
    if pending:
        yield from before_batch(plan, plan.batches()[0])
    if plan.progress.active or not pending:
        return
    if survey.findings.blocking:
        yield "The cluster is unhealthy.", "Fix the findings above before you take hosts down."
        return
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
    """These protect quorum and the API, so no check level or waiver lifts them."""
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
                f"{host} must stay up while another etcd member is unhealthy. {etcd.standing}",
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
    """A workload test that could not run has not passed."""
    if found := [host for host in hosts if host in survey.untested]:
        yield (
            f"The workload test is incomplete on {some(found)}: {survey.untested[found[0]]}.",
            "Fix the cause. To maintain hosts without the test, add: -e k8n_verify_workload=false",
        )

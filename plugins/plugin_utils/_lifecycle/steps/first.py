# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Make the next control plane host the first one, before the current first host is removed."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from ..._inventory import deployed
from ..._live.addresses import hosts_of, normal
from ..._live.cluster import Cluster
from ..._text.fixes import Caution
from ..._text.words import some
from .. import step_runs
from ..context import PlanContext, RunContext
from ..messages import CONTROL_PLANE_RUNS, Refusal
from ..playbooks import Command, limit
from ..step import Planned, Step


class First(Step):
    what = "first"
    heading = "Make {} the first control plane host"

    @classmethod
    def preconditions(cls, context: PlanContext) -> Iterator[Refusal]:
        found = _handover(context.cluster, context.record)
        return (each for each in found if not isinstance(each, Step))

    @classmethod
    def plan(cls, context: PlanContext) -> Iterator[Planned]:
        found = _handover(context.cluster, context.record)
        return (each for each in found if isinstance(each, Step))

    def commands(self, context: RunContext) -> Iterator[Command]:
        return step_runs.own_playbook(self, context, *limit(*self.heads))

    def advice(self) -> str:
        return CONTROL_PLANE_RUNS

    def finish(self, folder: Path) -> None:
        """Move the old first control plane host to the end in deployed.json, so that it can be removed normally."""
        if record := deployed.STATE.read(folder):
            order = sorted(record.control_plane, key=lambda member: member.name not in self.heads)
            deployed.STATE.write(folder, record._replace(control_plane=tuple(order)).text())


def _handover(cluster: Cluster, record: deployed.Deployed | None) -> Iterator[Planned]:
    """Yield the step or a refusal if the first control plane host was removed from the inventory.

    deployed_check has already ensured that another host remains and is listed first.
    """
    if record is None or record.control_plane[0].name in cluster.hosts:
        return
    old = record.control_plane[0]
    heads = tuple(each.name for each in record.control_plane if each.name in cluster.control_plane)
    bound = [
        host
        for host in cluster.kubelets
        if host not in heads and _uses_api_server(cluster, host, old)
    ]
    if not heads:
        yield (
            f"{old.name} stays the first control plane host: there is no other control plane host.",
            "Add it back to the inventory.",
        )
    elif bound:
        yield (
            f"{old.name} stays the first control plane host: the kubelets of {some(bound)} use no other API server.",
            "Add it back to the inventory, set loadbalancer_apiserver_localhost: true, and apply that first.",
        )
    else:
        effects = (
            f"An etcd snapshot is taken first. The address {old.address} is replaced with that of a remaining host "
            "in the control plane's kubeconfigs and in the join configuration.",
            Caution("Copies of admin.conf keep the old address, except artifacts/admin.conf."),
        )
        members = [*cluster.etcd_state.status]
        through = min(members, key=lambda host: host not in heads, default="")
        yield First(
            heads[:1], "api_endpoint", {}, {}, effects,
            control_plane=True, through=through, heads=heads, verifies=False,
        )  # fmt: skip


def _uses_api_server(cluster: Cluster, host: str, head: deployed.Member) -> bool:
    server = cluster.kubelet_servers.get(host)
    return server is not None and normal(head.address) in hosts_of([server])

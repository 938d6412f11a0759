# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the nodes that were removed from the inventory. Shared code of the steps that remove them."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    on_control_node,
    on_control_plane,
)

from ..._checks.commands import playbook
from ..._checks.deployed.nodes import foreign_fix
from ..._inventory import leaving
from ..._inventory.deployed import FILE
from ..._live.addresses import hosts_of, normal
from ..._live.nodes import Node
from ..._text.outside import address, word
from .. import playbooks, step_runs
from ..context import PlanContext, RunContext
from ..messages import Refusal
from ..playbooks import BALANCERS, FACTS, KUBESPRAY, Command
from ..step import Step
from ._nodes import NodeStep

_BALANCERS = f"ansible-playbook k8n.cluster.kubespray -b --tags {BALANCERS}"


class Candidate(NamedTuple):
    """A node that may be removed, and its SSH address."""

    node: Node
    address: str

    @property
    def is_dead(self) -> bool:
        return self.node.ready == "Unknown"


class Removal(NodeStep):
    """A step that removes one node, so that its pods are rescheduled before the next node is removed."""

    @classmethod
    def _for_node(cls, candidate: Candidate, variables: Mapping[str, Any]) -> Step:
        name = candidate.node.name
        return cls(
            (name,),
            "remove_node",
            {"node": name, "skip_confirmation": True, **variables},
            {name: candidate.address},
            control_plane="control-plane" in candidate.node.roles,
        )

    def files(self) -> Mapping[Path, str]:
        return {leaving.FILE: _inventory(self)}

    def commands(self, context: RunContext) -> Iterator[Command]:
        if self.control_plane:
            yield step_runs.snapshot(self)
        if self.resets_hosts:
            yield from step_runs.on_all_hosts(FACTS, self.dead)
        inventories = [*context.inventories, str(context.folder / leaving.FILE)]
        yield [
            *step_runs.kubespray(self, *self.hosts),
            *(part for each in inventories for part in ("-i", each)),
        ]
        # Remove the host from the nodes' local load balancers. If `verifies` is false, a later step's full Kubespray
        # run does that.
        if self.control_plane and self.verifies:
            yield [KUBESPRAY, "--tags", BALANCERS]
        # Use adopt instead of verify after removing a control plane host, because deployed.json still lists it.
        yield from self._check(context, playbooks.ADOPT if self.control_plane else playbooks.VERIFY)

    def advice(self) -> str:
        hosts = ", ".join(self.hosts)
        return Fix(
            f"{hosts} may be cordoned and partly drained. Fix the error of the failed task above, or add the node "
            "back to the inventory to keep it.",
            [
                on_control_plane(
                    ["kubectl", "uncordon", *map(word, self.hosts)], purpose="To keep it"
                ),
                playbook(
                    "plan",
                    purpose="If the host is permanently lost, plan again before you apply. To do so",
                ),
            ],
        )


def candidates(context: PlanContext) -> Iterator[Candidate | Refusal]:
    """Yield each node that is no longer in the inventory, or a refusal if it cannot be removed."""
    cluster, record, change = context.cluster, context.record, context.etcd_change
    nodes = cluster.nodes or ()
    known = {node.name for node in cluster.node_of.values()}
    addresses = {member.name: member.address for member in record.hosts} if record else {}
    reached = {**addresses, **(record.reached if record else {})}
    member_at = {
        address
        for member in (cluster.etcd_state.members or {}).values()
        for address in hosts_of(member.urls)
    }
    # Also recognize etcd members by host name, because a member's address in etcd may differ from the node's address
    # and from the one in deployed.json.
    # The user removes a member of kubeadm-managed etcd by hand, so there only the running members count.
    recorded = record.etcd if record and not cluster.etcd_state.in_pods else ()
    written = {member.name for member in recorded}
    member_at |= {*cluster.etcd, *written}
    # The members that an earlier step of this plan removes from etcd, so that their nodes may be removed too.
    free = {*change.leave, *written} - {*change.wanted} if change else set()
    for node in nodes:
        name = node.name
        if name in known:
            continue
        where = {name, *map(normal, node.addresses), normal(addresses.get(name, ""))}
        if name not in free and member_at & where:
            yield (
                f"{name} is not removed: the inventory still lists it as an etcd member.",
                "Add it back to the kube_node group, or remove it from the etcd group too.",
            )
        elif name not in addresses:
            yield (
                f"{name} is not removed: it is a node of the cluster, but neither the inventory nor {FILE} lists it.",
                foreign_fix([node]),
            )
        else:
            yield Candidate(node, reached[name])
    names = {node.name for node in nodes}
    for member in record.control_plane if record and not change else ():
        if member.name not in names and member.name not in cluster.hosts:
            yield (
                f"{member.name} has left the cluster, but {FILE} still lists it.",
                Fix(
                    "Remove the host from the load balancers on the nodes, then record the cluster state.",
                    [on_control_node(_BALANCERS), playbook("adopt")],
                ),
            )


def _inventory(step: Step) -> str:
    """Return an inventory of the departing hosts. It is loaded after the main one, so they are last in their groups."""
    hosts: dict[str, dict[str, Any]] = {}
    for name, where in step.addresses.items():
        ip = address(where)
        own = {} if ip is None else {"ip6": ip} if ":" in ip else {"ip": ip, "access_ip": ip}
        hosts[name] = {"ansible_host": where, **own}
    groups = ["kube_node", *(["kube_control_plane"] if step.control_plane else [])]
    children = {group: {"hosts": hosts} for group in groups}
    return json.dumps({"k8s_cluster": {"children": children}}, indent=1) + "\n"

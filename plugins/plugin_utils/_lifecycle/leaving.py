# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Nodes that the inventory no longer has, and the steps by which they leave the cluster."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from .._checks.deployed import view
from .._checks.deployed.etcd_view import view as etcd_view
from .._checks.deployed.model import ADOPT, Cluster, hosts_of, normal
from .._checks.deployed.shape import DRAIN, fits
from .._inventory.deployed import FILE, Deployed
from .._text.outside import word
from .._text.words import some
from . import drains
from .interrupts import LOSSES
from .members import Change
from .model import BALANCERS, FORGET, REMOVE, VERIFY, Planned, Step

_BALANCERS = f"ansible-playbook k8n.cluster.kubespray -b --tags {BALANCERS}"
# For a host that is dead: nothing there can be asked or reset, and nobody says that its pods have ended, for which
# Kubespray would wait for six minutes.
_DEAD = {"reset_nodes": False, "allow_ungraceful_removal": True, "drain_timeout": "30s"}


def planned(
    cluster: Cluster,
    nodes: Sequence[Mapping[str, Any]],
    record: Deployed | None,
    forecast: Mapping[str, Any],
    change: Change | None,
) -> Iterator[Planned]:
    """One after another, so that the pods of the first have found their place when the next one goes."""
    known = {node["name"] for node in view.nodes_of(cluster).values()}
    addresses = {member.name: member.address for member in record.hosts} if record else {}
    reached = {**addresses, **(record.reached if record else {})}
    member_at = {
        address
        for member in (etcd_view(cluster).members or {}).values()
        for address in hosts_of(member["urls"])
    }
    # By name, too: etcd may know a member by an address that neither the node nor the list has.
    written = {member.name for member in (record.etcd if record else ())}
    member_at |= {*cluster.etcd, *written}
    # Before it is removed, it is no member any longer.
    free = {*change.leave, *written} - {*change.wanted} if change else set()
    for node in nodes:
        name = node["name"]
        if name in known:
            continue
        where = {name, *map(normal, node["addresses"]), normal(addresses.get(name, ""))}
        if name not in free and member_at & where:
            yield (
                f"{name} is not removed: it is a member of etcd, and by the inventory stays one.",
                "Write it back into the group kube_node, or take it out of the group etcd, too.",
            )
        elif name not in addresses:
            yield (
                f"{name} is not removed: it is a node of the cluster, and neither the inventory nor {FILE} knows it.",
                f"Write it into the inventory, or run 'kubectl delete node {word(name)}' if it is gone for good.",
            )
        else:
            yield _leaves(node, reached[name], forecast.get(name))
    names = {node["name"] for node in nodes}
    for member in record.control_plane if record and not change else ():
        if member.name not in names and member.name not in cluster.hosts:
            yield (
                f"{member.name} has left the cluster, and {FILE} still has it.",
                f"Have the balancers on the nodes forget it: {_BALANCERS}. Then run {ADOPT}.",
            )


def _leaves(node: Mapping[str, Any], address: str, drain: object) -> Planned:
    name = node["name"]
    step = Step(
        REMOVE,
        (name,),
        "remove_node",
        {"node": name, "skip_confirmation": True},
        {name: address},
        control_plane="control-plane" in node["roles"],
    )
    if node["ready"] == "Unknown":
        gone = (
            "Nothing is heard of its kubelet: it is taken out of the cluster, and nothing is done on the host. Make "
            "sure that it is off: what still runs there would write to the same volumes as the pods that replace it. "
            "If it comes back, reset it before it joins again."
        )
        return step._replace(what=FORGET, variables={**step.variables, **_DEAD}, effects=(gone,))
    if not isinstance(drain, Mapping) or not fits(drain, DRAIN):
        return f"{name} is not removed: what a drain would do is not known.", f"{VERIFY}."
    if obstacle := drains.obstacle(drain):
        why, fix = obstacle
        return f"{name} is not removed: {why} The drain would wait, and fail.", fix
    return step._replace(effects=tuple(_evicted(drain)), loses=(*drain["lost"], *drain["bound"]))


def _evicted(drain: Mapping[str, Any]) -> Iterator[str]:
    count = drain["pods"]
    evicted = "1 pod is" if count == 1 else f"{count} pods are"
    yield (
        f"{evicted} evicted, then the host is reset: all of Kubernetes goes from it, and all rules of iptables."
    )
    yield from drain.get("notes", ())
    # The host does not come back.
    bound = "not started anywhere else, since their volumes are on this host"
    for key, text in {**LOSSES, "bound": bound}.items():
        if drain[key]:
            yield f"{view.capital(text)}: {some(drain[key])}."

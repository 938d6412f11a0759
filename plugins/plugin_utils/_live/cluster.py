# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A live cluster: its inventory, and the state that the cluster_probe module reports from its hosts.

Each section of the probe results is parsed once, on first use, and shared by the checks and the planner.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any, Protocol

from .addresses import addresses, normal
from .etcd import EtcdHost, EtcdState, combine, parse_host
from .nodes import Node, parse_node
from .shape import SETTINGS, fits

_KUBELET_GROUPS = frozenset({"k8s_cluster", "kube_control_plane", "kube_node", "calico_rr"})


class InventoryHost(Protocol):
    """A host's groups and variables."""

    @property
    def groups(self) -> frozenset[str]:
        """The names of the host's groups."""

    @property
    def variables(self) -> Mapping[str, Any]:
        """The host's inventory variables."""

    @property
    def is_control_plane(self) -> bool:
        """Whether the host is in the group kube_control_plane."""

    @property
    def is_etcd_member(self) -> bool:
        """Whether the host is in the group etcd."""

    @property
    def is_node(self) -> bool:
        """Whether the host is in the group kube_node."""


@dataclass(frozen=True)
class Cluster:
    """The inventory hosts and their probe results.

    `hosts` is in inventory order. `found` maps hosts to their cluster_probe results, and `unseen` maps every other host
    to a sentence that explains why it has none. The hosts were probed between `started` and `now`, both Unix times.
    `thresholds` holds the value of every threshold.
    """

    hosts: Mapping[str, InventoryHost]
    found: Mapping[str, Mapping[str, Any]]
    unseen: Mapping[str, str]
    started: float
    now: float
    thresholds: Mapping[str, float]

    def part(self, host: str, name: str) -> Any:
        """Return one section of a host's probe result, or None if it is missing."""
        return self.found.get(host, {}).get(name)

    def why_unseen(self, host: str) -> str:
        """Return the reason why a host's probe data is missing."""
        return self.unseen.get(host, "no data was collected from this host.")

    @cached_property
    def control_plane(self) -> list[str]:
        return [name for name, host in self.hosts.items() if host.is_control_plane]

    @cached_property
    def etcd(self) -> list[str]:
        """The hosts that should be etcd members: the group etcd, or the control plane if that group is empty."""
        return [
            name for name, host in self.hosts.items() if host.is_etcd_member
        ] or self.control_plane

    @cached_property
    def kubelets(self) -> list[str]:
        """The hosts that should be Kubernetes nodes."""
        return [name for name, host in self.hosts.items() if host.groups & _KUBELET_GROUPS]

    def addresses(self, host: str) -> set[str]:
        """The addresses and names by which the inventory reaches a host."""
        return addresses(self.hosts[host].variables)

    def from_api(self, what: str) -> Any:
        """Return the Kubernetes API data under the key `what` (such as "nodes"), or None if no host could read it.

        The data comes from the probe result of the first control plane host that has it.
        """
        parts = (self.part(host, "kubernetes") or {} for host in self.control_plane)
        return next((part[what] for part in parts if part.get(what) is not None), None)

    @cached_property
    def nodes(self) -> list[Node] | None:
        """The cluster's nodes, or None if no API server listed them."""
        listed = self.from_api("nodes")
        return None if listed is None else [parse_node(each) for each in listed]

    @cached_property
    def node_of(self) -> dict[str, Node]:
        """The Node of each host, matched by name, or else by address."""
        nodes = self.nodes or ()
        by_name = {node.name: node for node in nodes}
        by_address = {normal(address): node for node in nodes for address in node.addresses}
        found = {}
        for host in self.kubelets:
            name = str(self.hosts[host].variables.get("kube_override_hostname") or host).lower()
            addresses = sorted(self.addresses(host))
            node = by_name.get(name) or next(filter(None, map(by_address.get, addresses)), None)
            if node is not None:
                found[host] = node
        return found

    @cached_property
    def host_of(self) -> dict[str, str]:
        """The inventory host of each node name."""
        return {node.name: host for host, node in self.node_of.items()}

    @cached_property
    def api_versions(self) -> dict[str, str]:
        """The version of each responding API server, by host."""
        parts = {host: self.part(host, "kubernetes") or {} for host in self.control_plane}
        return {host: part["version"] for host, part in parts.items() if part.get("version")}

    @cached_property
    def stored_versions(self) -> list[str]:
        """The Kubernetes versions recorded in the objects that kubeadm stores in the cluster, or [] if unknown."""
        parts = (self.part(host, "stored_versions") for host in self.control_plane)
        return next(filter(None, parts), [])

    @cached_property
    def kubelet_servers(self) -> dict[str, str]:
        """The API server URL of each kubelet that has a kubeconfig."""
        parts = {host: self.part(host, "kubelet") or {} for host in self.kubelets}
        return {host: part["login"]["server"] for host, part in parts.items() if part.get("login")}

    @cached_property
    def etcd_servers(self) -> list[list[str]]:
        """The list of URLs in each API server's --etcd-servers. A list that the probe truncated is left out."""
        parts = (self.part(host, "settings") for host in self.control_plane)
        return [
            row["value"].split(",")
            for rows in parts
            if fits(rows, SETTINGS)
            for row in rows
            if row["name"] == "--etcd-servers" and "..." not in row["value"]
        ]

    @cached_property
    def etcd_reports(self) -> dict[str, EtcdHost]:
        """The etcd report of each host that has one, including hosts outside the etcd group."""
        return {host: parse_host(part) for host in self.hosts if (part := self.part(host, "etcd"))}

    @cached_property
    def etcd_state(self) -> EtcdState:
        return combine({host: self.addresses(host) for host in self.etcd}, self.etcd_reports)

    @cached_property
    def probed(self) -> frozenset[str]:
        """The hosts that returned a valid result."""
        return frozenset(self.found)

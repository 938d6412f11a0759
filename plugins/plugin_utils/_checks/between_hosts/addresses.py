# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the addresses and names that Kubespray will use are unique, unambiguous and of the right IP version."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn

from ..._inventory import roles
from ..._text import outside
from ..._text.words import some
from ..isolation import isolated, isolated_by_place
from ..model import BETWEEN, Check, Finding, Stage, Unknown
from ..probed import found
from . import subnets

CHECKS = (
    Check(
        "ip_wrong_family",
        "ip is an IPv4 address, and ip6 is an IPv6 address",
        "block",
        Stage.NAMES,
        BETWEEN,
    ),
    Check(
        "ip_not_set",
        "ip is set, or the node address is unambiguous",
        "warn",
        Stage.NAMES,
        BETWEEN,
        escalates=True,
    ),
    Check("ip_duplicate", "the node address is unique", "block", Stage.NAMES, BETWEEN),
    Check(
        "node_name_duplicate",
        "the node name and etcd member name are unique",
        "block",
        Stage.NAMES,
        BETWEEN,
    ),
)
VARIABLES = (
    "ip", "ip6", "access_ip", "access_ip6", "ipv4_stack", "ipv6_stack", "enable_dual_stack_networks",
    "kube_override_hostname", "etcd_member_name", roles.DEPLOYMENT,
)  # fmt: skip
_IP = {4: "ip", 6: "ip6"}
_LOCAL_BRIDGE = re.compile(r"(docker|podman|cni-podman|nerdctl|virbr|lx[cd]br)\d+|br-[0-9a-f]{12}")


@dataclass(frozen=True)
class Node:
    """An inventory host.

    `variables` holds the VARIABLES that are set. `probed` is the node_probe result, or None if the probe did not run.
    """

    groups: frozenset[str] = frozenset()
    variables: Mapping[str, Any] = field(default_factory=dict)
    probed: Mapping[str, Any] | None = None

    @property
    def families(self) -> list[int]:
        """The enabled IP versions, the primary one first."""
        get = self.variables.get
        stacks = {
            4: get("ipv4_stack", True),
            6: get("ipv6_stack", get("enable_dual_stack_networks", False)),
        }
        return [family for family, on in stacks.items() if boolean(on, strict=False)]

    def address(self, family: int, access: bool = False) -> str | None:
        """Return the node address as Kubespray's network_facts role computes it.

        Return None if it is unknown, for example because its template needs facts.
        """
        for name in (f"access_{_IP[family]}", _IP[family]) if access else (_IP[family],):
            if name in self.variables:
                return _address(self.variables[name])
        return _address(found(self.probed, "network", "sources", f"ipv{family}"))


def _address(value: object) -> str | None:
    text = outside.address(value)
    return str(ipaddress.ip_address(text)) if text else None


def judge(nodes: Mapping[str, Node]) -> Iterator[tuple[str, Finding]]:
    """Yield (host, finding) pairs. `nodes` includes the hosts outside --limit."""
    for host, node in nodes.items():
        yield from ((host, each) for each in isolated("ip_wrong_family", _wrong_family, node))
        yield from ((host, each) for each in isolated("ip_not_set", _not_set, node))
    yield from isolated_by_place(dict.fromkeys(nodes, "ip_duplicate"), _shared_addresses, nodes)
    yield from isolated_by_place(dict.fromkeys(nodes, "node_name_duplicate"), _shared_names, nodes)


def _wrong_family(node: Node) -> Iterator[Finding]:
    for family in node.families:
        for prefix in ("", "access_"):
            name = prefix + _IP[family]
            address = _address(node.variables.get(name))
            if address and (actual := ipaddress.ip_address(address).version) != family:
                yield block(
                    "ip_wrong_family",
                    f"{name} is the IPv{actual} address {address}, but ipv{family}_stack is true, so Kubespray uses it "
                    f"as this host's IPv{family} address.",
                    f"Set {name} to an IPv{family} address. For an IPv{actual}-only cluster, rename it to "
                    f"{prefix}{_IP[actual]}, and set ipv{family}_stack: false and ipv{actual}_stack: true.",
                )


def _not_set(node: Node) -> Iterator[Finding]:
    network = found(node.probed, "network")
    for family in node.families:
        name = _IP[family]
        if name in node.variables:
            continue
        if any(found(network, key) is None for key in ("sources", "interfaces", "routes")):
            yield Unknown("ip_not_set", "Cannot read the addresses and routes of this host.")
            return
        fix = f"Set {name} for this host in the inventory to its address in the network between the nodes."
        if address := node.address(family):
            if others := _other_networks(network, address):
                yield warn(
                    "ip_not_set",
                    f"{name} is not set, so Kubespray uses {address}, the address of the default route, for cluster "
                    f"traffic. The host also has {some(others)}.",
                    f"{fix} If the node is already deployed, use its current address.",
                )
        # Skip a host that has neither a default route nor ip or ip6 in the inventory: the check default_route_missing
        # already blocks it.
        elif found(network, "default") or node.variables.keys() & _IP.values():
            yield (block if family == node.families[0] else warn)(
                "ip_not_set",
                f"ipv{family}_stack is true, but {name} is not set and the host has no IPv{family} default route. "
                "Kubespray would use the loopback address as the node address.",
                f"{fix} If the cluster does not use IPv{family}, set ipv{family}_stack: false.",
            )


def _other_networks(network: Mapping[str, Any], address: str) -> list[str]:
    """Return the host's addresses that are in other networks than `address`.

    The user may have meant one of them to be the node address.
    """
    chosen = ipaddress.ip_address(address)
    others = []
    for interface in subnets.host_interfaces(network):
        name = outside.printable(interface.get("name"))
        for each in map(ipaddress.ip_interface, interface["addresses"]):
            # Skip /32 and /128 addresses: they are virtual IPs or tunnel endpoints.
            is_network = each.version == chosen.version and each.network.num_addresses > 1
            if is_network and chosen not in each.network and not _LOCAL_BRIDGE.fullmatch(name):
                others.append(f"{outside.printable(str(each))} on {name}")
    return others


def _shared_addresses(nodes: Mapping[str, Node]) -> Iterator[tuple[str, Finding]]:
    owners: dict[tuple[bool, int, str], list[str]] = {}
    for host, node in nodes.items():
        if not node.families or not all(map(node.address, node.families)):
            yield host, Unknown("ip_duplicate", "Cannot determine the node address of this host.")
        for family in node.families:
            for access in (False, True):
                if address := node.address(family, access):
                    owners.setdefault((access, family, address), []).append(host)
    for (access, family, address), hosts in owners.items():
        if len(hosts) < 2 or _is_one_machine([nodes[host] for host in hosts]):
            continue
        name = f"access_{_IP[family]}" if access else _IP[family]
        # Only control plane and etcd hosts are contacted at their access_ip, so workers behind NAT may share one.
        serves = any(nodes[host].groups & {roles.CONTROL_PLANE, roles.ETCD} for host in hosts)
        if access and (not serves or owners.get((False, family, address)) == hosts):
            continue
        is_default = not access and any(name not in nodes[host].variables for host in hosts)
        problem = block(
            "ip_duplicate",
            f"Kubespray would use {address} as the {name} of {len(hosts)} hosts ({some(hosts)}), so traffic would "
            "reach the wrong host."
            + (f" Without {name}, it uses the address of the default route." if is_default else ""),
            f"Set {name} for each of these hosts in the inventory to a unique address that the other nodes can reach.",
        )
        yield from ((host, problem) for host in hosts)


def _is_one_machine(nodes: list[Node]) -> bool:
    """Return whether these inventory hosts are really one machine, with the same boot ID and interfaces.

    The check machine_id_duplicate reports that case. Advice to change their `ip` would not help.
    """
    first, *rest = (
        (found(node.probed, "identity", "boot_id"), found(node.probed, "network", "interfaces"))
        for node in nodes
    )
    return all(first) and all(each == first for each in rest)


def _shared_names(nodes: Mapping[str, Node]) -> Iterator[tuple[str, Finding]]:
    owners: dict[tuple[str, str, str], list[str]] = {}
    for host, node in nodes.items():
        for what, variable, name in _names(host, node):
            if isinstance(name, str) and outside.is_word(name):
                owners.setdefault((what, variable, name), []).append(host)
            else:
                reason = f"The {what} name is not known before facts are gathered."
                yield host, Unknown("node_name_duplicate", reason)
    for (what, variable, name), hosts in owners.items():
        if len(hosts) > 1:
            problem = block(
                "node_name_duplicate",
                f"{len(hosts)} hosts ({some(hosts)}) would get the {what} name {name}, so only one of them could join.",
                f"Set {variable} to a different value for each of these hosts.",
            )
            yield from ((host, problem) for host in hosts)


def _names(host: str, node: Node) -> Iterator[tuple[str, str, object]]:
    variables = node.variables
    if "k8s_cluster" in node.groups:
        yield "node", "kube_override_hostname", variables.get("kube_override_hostname", host)
    is_named = "etcd_member_name" in variables and not roles.etcd_by_kubeadm(variables)
    if roles.ETCD in node.groups and is_named:
        yield "etcd member", "etcd_member_name", variables["etcd_member_name"]

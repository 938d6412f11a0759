# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Compute the firewall rules that the prepare role adds.

They allow the connections that the check firewall_active requires, and the NodePort range in every proxy mode.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from ipaddress import ip_address, ip_network
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._firewall.model import (
    FirewallError,
    parse_ports,
    parse_subnets,
)
from ansible_collections.k8n.cluster.plugins.module_utils._host.packet import Address

from .._text.outside import address
from .._text.words import some
from .firewall_flows import DEFAULT_NODE_PORTS, NODE_PORTS, flows, network_of, runs_pods, subnets
from .model import Host

_ADDRESSES = ("ip", "access_ip", "ip6", "access_ip6")


def rules(
    host: Host,
    sources: Sequence[str],
    public_ports: Sequence[str],
    peers: Iterable[tuple[str, Mapping[str, Any]]] = (),
) -> dict[str, Any]:
    """Return the result of the firewall_rules module. Raises FirewallError with all input errors.

    `peers` yields each host of the cluster with its variables. Their networks apply if there are no `sources`.
    """
    errors: list[str] = []
    sources = sources or _networks(peers, network_of(host), errors)
    parse_ports(public_ports, "prepare_firewall_ports", errors)
    if allowed := parse_subnets(sources, "prepare_firewall_sources", errors):
        errors += _not_included(host, allowed)
    ports = [
        f"{flow.port}/{flow.protocol}" for flow in flows(host) if flow.between_hosts and flow.port
    ]
    if not host.settings.get("ports"):
        errors.append(
            "prepare_firewall reads the cluster's ports from Kubespray, which is not installed or cannot be read. "
            "Install it with the playbook k8n.cluster.controller, or set prepare_firewall to none."
        )
    elif runs_pods(host):
        parse_subnets(network_of(host).get("pods") or [""], "kube_pods_subnets", errors)
        node_ports = host.variables.get(NODE_PORTS, DEFAULT_NODE_PORTS)
        ports += [f"{node_ports}/tcp", f"{node_ports}/udp"]
        if not parse_ports(ports[-1:], NODE_PORTS, []):
            errors.append(
                f"{NODE_PORTS} is {node_ports!r}; expected a range such as {DEFAULT_NODE_PORTS}."
            )
    if errors:
        raise FirewallError(" ".join(errors))
    return {
        "sources": [*sources],
        "ports": list(dict.fromkeys(ports)),
        "pod_subnets": list(subnets(host, "pods").values()) if runs_pods(host) else [],
        "ipip": runs_pods(host) and network_of(host).get("encapsulation") == "ipip",
    }


def _networks(
    peers: Iterable[tuple[str, Mapping[str, Any]]], network: Mapping[str, Any], errors: list[str]
) -> list[str]:
    found: dict[str, None] = {}
    unknown = []
    needed = {6} if network.get("ipv6") else set()
    needed |= set() if network.get("ipv4") is False else {4}
    for name, variables in peers:
        own = [ip_address(each) for key in _ADDRESSES if (each := address(variables.get(key)))]
        own = [each for each in own if each.version in needed]
        # The SSH address may be public, so it counts only if there is no other.
        if ssh := address(variables.get("ansible_host") or name):
            own += [
                each
                for each in [ip_address(ssh)]
                if all(each.version != one.version for one in own)
            ]
        if needed - {each.version for each in own}:
            unknown.append(name)
        for one in own:
            found[str(ip_network((one, 24 if one.version == 4 else 64), strict=False))] = None
    if unknown:
        errors.append(
            f"The inventory does not have the addresses of {some(unknown)}. Set ip or ip6 for each host, or list "
            "their networks in prepare_firewall_sources."
        )
    return [*found]


def _not_included(host: Host, sources: Sequence[str]) -> Iterator[str]:
    for name, stack in (("ip", "ipv4"), ("ip6", "ipv6")):
        own = address(host.variables.get(name))
        if own and network_of(host).get(stack) and not any(map(Address(own).matches, sources)):
            yield (
                f"prepare_firewall_sources does not include {own} ({name} of {host.name}), so the other hosts would "
                "drop its traffic. Add its subnet."
            )

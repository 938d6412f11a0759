# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the pod and service networks do not overlap the hosts' own networks."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cache
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block, warn

from ..model import BETWEEN, Check, Finding, Stage, Unknown
from .names import listed, texts
from .wanted import Wanted, holds, overlaps, parse, read

CHECKS = (
    Check(
        "pod_network_overlap",
        "the pod network does not overlap the host's networks",
        "block",
        Stage.CLUSTER_NETWORKS,
        BETWEEN,
    ),
    Check(
        "service_network_overlap",
        "the service network does not overlap the host's networks",
        "block",
        Stage.CLUSTER_NETWORKS,
        BETWEEN,
    ),
)

# Matches the names of interfaces that a running cluster creates. Their addresses and routes are in the pod and service
# networks by design, so they are not conflicts.
_OWN = re.compile(
    r"(cali|lxc|veth|tap)[0-9a-f]{6,}|(vxlan|vxlan-v6|wireguard|wg-v6)\.cali(co)?|tunl0|flannel[.-].*|cni0|kube-ipvs0"
    r"|nodelocaldns|lxc_health|cilium_.*|kube-bridge|kube-dummy-if|tun-[0-9a-z]+|ovn0|genev_sys_\d+"
)


class _Conflict(NamedTuple):
    """A host address or route that overlaps the pod or service network."""

    wanted: Wanted
    kind: str
    found: str


def judge(
    networks: Mapping[str, Mapping[str, Any] | None],
    settings: Mapping[str, Any] | None,
    others: Iterable[str] = (),
) -> Iterator[tuple[str, Finding]]:
    """Yield (host, finding) for each host address or route that overlaps the pod or service network.

    `networks` maps each host to the "network" data from node_probe. `settings` is the "network" value from
    kubespray_settings. `others` yields the addresses of cluster hosts that were not probed. It is slow, so it is read
    only if a route leads into the pod subnet.
    """
    wanted = read(settings)
    probed, remaining = _addresses(networks), cache(lambda: frozenset(others))

    def is_node(address: str) -> bool:
        return address in probed or address in remaining()

    calico = isinstance(settings, Mapping) and settings.get("plugin") == "calico"
    conflicts: dict[_Conflict, list[str]] = {}
    for host, network in networks.items():
        for conflict in dict.fromkeys(_conflicts(network, wanted, is_node, calico)):
            conflicts.setdefault(conflict, []).append(host)
    told: set[tuple[str, str]] = set()
    for conflict, hosts in conflicts.items():
        problem = _overlap(conflict, hosts)
        told.update((host, problem["id"]) for host in hosts)
        yield from ((host, problem) for host in hosts)
    for host, network in networks.items():
        # Report a check as unknown on a host only if it has not already found an overlap there.
        for unknown in _unknown(network, wanted):
            if (host, unknown.id) not in told:
                yield host, unknown


def _items(network: Mapping[str, Any] | None, key: str) -> list[Mapping[str, Any]]:
    """Return the host's "interfaces" or "routes", except those that the cluster created."""
    given = network.get(key) if isinstance(network, Mapping) else None
    name = "name" if key == "interfaces" else "dev"
    return [
        item
        for item in (given if isinstance(given, list) else ())
        if isinstance(item, Mapping) and not _OWN.fullmatch(str(item.get(name)))
    ]


def host_interfaces(network: Mapping[str, Any] | None) -> list[Mapping[str, Any]]:
    """Return the host's network interfaces, except those that Kubernetes or its network plugin created."""
    return _items(network, "interfaces")


def _own_addresses(network: Mapping[str, Any] | None) -> Iterator[str]:
    for interface in _items(network, "interfaces"):
        given = interface.get("addresses")
        yield from texts(given if isinstance(given, list) else ())


def _addresses(networks: Mapping[str, Mapping[str, Any] | None]) -> frozenset[str]:
    return frozenset(
        address.partition("/")[0]
        for network in networks.values()
        for address in _own_addresses(network)
    )


def _unknown(network: Mapping[str, Any] | None, wanted: list[Wanted]) -> Iterator[Unknown]:
    known = network if isinstance(network, Mapping) else {}
    for check in CHECKS:
        if not any(each.check == check.id for each in wanted):
            yield Unknown(check.id, "Cannot determine which network Kubespray will use.")
        elif not isinstance(known.get("interfaces"), list) or not isinstance(
            known.get("routes"), list
        ):
            yield Unknown(check.id, "The host's addresses and routes are not known.")
        elif known.get("complete") is False:
            yield Unknown(
                check.id, "The host has more addresses and routes than the check can read."
            )


def _conflicts(
    network: Mapping[str, Any] | None,
    wanted: list[Wanted],
    is_node: Callable[[str], bool],
    calico: bool,
) -> Iterator[_Conflict]:
    inside = set()
    for text in _own_addresses(network):
        address = parse(text.partition("/")[0])
        for each in wanted:
            if address and overlaps(each.network, address):
                inside.add(parse(text))
                yield _Conflict(each, "address", str(address.network_address))
    found = [parse(text) for text in _own_addresses(network)]
    found += map(parse, _foreign_routes(network, wanted, is_node, calico))
    for other in dict.fromkeys(found):
        for each in wanted:
            # Skip a network if the host's address in it was already reported above.
            if other and other not in inside and overlaps(each.network, other):
                yield _Conflict(
                    each, "larger" if holds(other, each.network) else "inside", str(other)
                )


def _foreign_routes(
    network: Mapping[str, Any] | None,
    wanted: list[Wanted],
    is_node: Callable[[str], bool],
    calico: bool,
) -> Iterator[str]:
    """Yield the destinations of the host's routes, except the network plugin's routes to the pods of other nodes.

    A plugin without a tunnel routes each node's pod CIDR via that node. Such a route can remain after the node is
    removed; it is then recognized by Calico's route protocol, or by having the same device and prefix length as the
    routes to current nodes.
    """
    pods = [each.network for each in wanted if each.check == "pod_network_overlap"]
    current, unexplained = set(), []
    for route in _items(network, "routes"):
        for text in texts([route.get("to")]):
            to, via = parse(text), route.get("via")
            if to is None or not isinstance(via, str) or not any(holds(each, to) for each in pods):
                yield text
                continue
            shape = str(route.get("dev")), to.prefixlen
            if is_node(via):
                current.add(shape)
            elif to in pods or not (calico and route.get("calico_protocol")):
                unexplained.append((text, shape))
    yield from (text for text, shape in unexplained if shape not in current)


def _overlap(conflict: _Conflict, hosts: list[str]) -> Problem:
    wanted, kind, found = conflict
    named = f"The {wanted.what} network {wanted.network} ({wanted.variable})"
    on = f"on {listed(hosts)}"
    fix = f"Set {wanted.variable} to a network that is unused in your environment, before the first deployment."
    if kind == "address":
        return block(
            wanted.check,
            f"{named} contains {found}, an address in use {on}: pods cannot reach that host. The network must not "
            "contain a host address.",
            fix,
        )
    if kind == "larger":
        return warn(
            wanted.check,
            f"{named} is part of {found}, which has a route {on}: machines with those addresses cannot be reached "
            "from the cluster. Cluster subnets must not overlap existing networks.",
            fix,
        )
    return block(
        wanted.check,
        f"{named} overlaps with {found}, which has a route {on}: packets for {wanted.what}s would follow that route. "
        "Cluster subnets must not overlap existing networks.",
        fix,
    )

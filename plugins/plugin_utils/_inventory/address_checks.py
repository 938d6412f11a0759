# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

from __future__ import annotations

from collections.abc import Sequence

from .entries import Address
from .mistakes import AddressMistakes, Mistakes
from .node import Node
from .zones import Zone, Zones


def find_duplicates(nodes: Sequence[Node], mistakes: Mistakes) -> set[int]:
    """Report each node that repeats an earlier node's address, and return the indexes of those nodes."""
    owners: dict[tuple[int, int], Node] = {}
    found = AddressMistakes(mistakes)
    doubled = set()
    for number, node in enumerate(nodes):
        for address in node.addresses:
            owner = owners.setdefault((address.version, int(address)), node)
            if owner is not node:
                doubled.add(number)
                found.add(
                    node.place,
                    f"{address} is already {_use(address, owner)} the host at {owner.place};"
                    " keep one of the two",
                )
    found.report()
    return doubled


def _use(address: Address, owner: Node) -> str:
    return "the address of" if address in (owner.ip, owner.ip6) else "the access address of"


def check_families(nodes: Sequence[Node], mistakes: Mistakes) -> None:
    """Report an error unless all hosts have an IPv4 address or all have an IPv6 address."""
    only4 = next((node for node in nodes if node.ip6 is None), None)
    only6 = next((node for node in nodes if node.ip is None), None)
    if only4 is not None and only6 is not None:
        mistakes.add(
            only6.place,
            f"{only6.primary} is an IPv6-only host, but {only4.primary}"
            f" ({only4.place}) is an IPv4-only host; all hosts must share an address"
            " family",
        )


def locate(nodes: Sequence[Node], zones: Zones, mistakes: Mistakes) -> list[str]:
    """Return each node's zone name. Report nodes outside all zones, and network or broadcast addresses."""
    outside, edges = AddressMistakes(mistakes), AddressMistakes(mistakes)
    names = []
    for number, node in enumerate(nodes):
        located = [(address, zones.find(address)) for address in node.own]
        zone = next((zone for _address, zone in located if zone is not None), None)
        names.append(zone.name if zone is not None else "")
        if zone is None:
            outside.add(
                node.place,
                f"{node.primary} is outside all networks listed in zones; add its network to a zone",
            )
        elif not node.inside:
            for address, around in located:
                if around is None or int(address) not in around.edges:
                    continue
                # Without the `zones` option, the /24 or /64 subnet is only a guess. If the entry's range continues
                # across that subnet's boundary, the real subnet is larger, so a .0 or .255 address is accepted.
                if zones.given or not _range_continues(nodes, number, address == around.network[0]):
                    edges.add(node.place, _edge(address, around, zones.given))
    if zones.valid:
        outside.report()
    edges.report()
    return names


def _range_continues(nodes: Sequence[Node], number: int, before: bool) -> bool:
    """Return whether the previous node (if `before`) or the next node comes from the same list entry."""
    other = number - 1 if before else number + 1
    return 0 <= other < len(nodes) and nodes[other].place == nodes[number].place


def _edge(address: Address, zone: Zone, given: bool) -> str:
    network = zone.network
    which = "network" if address == network.network_address else "broadcast"
    if network.version == 6:
        which = "subnet-router anycast"
    if given:
        wider = "correct the network in zones"
    else:
        larger = network.supernet(new_prefix=16 if network.version == 4 else 48)
        wider = f"write for example zones: {{site: [{larger}]}}"
    return (
        f"{address} is the {which} address of {network}, which no host can have; leave it out or,"
        f" if the subnet is larger than that, {wider}"
    )

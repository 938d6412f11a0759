# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.address_checks import (
    find_duplicates,
    locate,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.items import Item
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.mistakes import (
    IpListError,
    Mistakes,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.node import Node
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.nodes import read_nodes
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.zones import Zones, read_zones


def nodes(*values: Any) -> list[Node]:
    return read_nodes([Item(f"item {n}", value) for n, value in enumerate(values, 1)], Mistakes())


def zones(value: object) -> Zones:
    return read_zones(value, Mistakes())


def found(mistakes: Mistakes) -> tuple[str, ...]:
    with pytest.raises(IpListError) as caught:
        mistakes.raise_if_any()
    return caught.value.mistakes


def test_distinct_addresses_are_not_duplicates() -> None:
    mistakes = Mistakes()
    hosts = nodes("10.1.1.1-5", "n,10.1.1.6,10.2.1.6", "2001:db8::1", "0:1::2", "0.1.0.2")
    assert find_duplicates(hosts, mistakes) == set()
    assert len(mistakes) == 0


def test_duplicate_addresses_are_reported() -> None:
    mistakes = Mistakes()
    hosts = nodes(
        "10.1.1.1",
        "10.1.1.1",
        "10.1.1.2,10.2.1.2",
        "10.2.1.2",
        "10.3.1.1,10.2.1.2",
        {"ip": "10.4.1.1", "ip6": "2001:db8::1"},
        "2001:db8::1",
    )
    assert find_duplicates(hosts, mistakes) == {1, 3, 4, 6}
    assert found(mistakes) == (
        "item 2: 10.1.1.1 is already the address of the host at item 1; keep one of the two",
        "item 4: 10.2.1.2 is already the access address of the host at item 3; keep one of the two",
        "item 5: 10.2.1.2 is already the access address of the host at item 3; keep one of the two",
        "item 7: 2001:db8::1 is already the address of the host at item 6; keep one of the two",
    )


def test_overlapping_address_ranges_produce_a_single_error() -> None:
    mistakes = Mistakes()
    assert find_duplicates(nodes("10.1.1.1-9", "10.1.1.5-20"), mistakes) == {9, 10, 11, 12, 13}
    assert found(mistakes) == (
        "item 2: 10.1.1.5 is already the address of the host at item 1; keep one of the two"
        " (4 more like it in this entry)",
    )


def test_default_zone_is_the_subnet_of_the_host() -> None:
    mistakes = Mistakes()
    hosts = nodes("10.1.1.1", "10.1.2.1", "2001:db8::1", {"ip": "10.1.1.2", "ip6": "2001:db8::2"})
    assert locate(hosts, zones({}), mistakes) == [
        "10.1.1.0/24",
        "10.1.2.0/24",
        "2001:db8::/64",
        "10.1.1.0/24",
    ]
    assert len(mistakes) == 0


def test_dual_stack_host_is_assigned_to_a_zone_by_its_ipv4_or_ipv6_address() -> None:
    (host,) = nodes({"ip": "10.1.1.2", "ip6": "2001:db8::2"})
    assert locate([host], zones({"six": "2001:db8::/64"}), Mistakes()) == ["six"]


def test_hosts_outside_all_zones_are_reported() -> None:
    mistakes = Mistakes()
    hosts = nodes("10.1.1.1", "10.2.1.1-3")
    assert locate(hosts, zones({"a": "10.1.0.0/16"}), mistakes) == ["a", "", "", ""]
    assert found(mistakes) == (
        "item 2: 10.2.1.1 is outside all networks listed in zones; add its network to a zone"
        " (2 more like it in this entry)",
    )


def test_invalid_zone_definition_causes_no_additional_errors_for_hosts() -> None:
    mistakes = Mistakes()
    broken = zones({"a": "10.1.0.0/16", "b": "10.2.0.0/1x"})
    assert locate(nodes("10.2.1.1"), broken, mistakes) == [""]
    assert len(mistakes) == 0


@pytest.mark.parametrize(
    ("word", "which", "network", "wider"),
    [
        ("10.1.1.0", "network", "10.1.1.0/24", "10.1.0.0/16"),
        ("10.1.1.255", "broadcast", "10.1.1.0/24", "10.1.0.0/16"),
        ("2001:db8:1:2::", "subnet-router anycast", "2001:db8:1:2::/64", "2001:db8:1::/48"),
    ],
)
def test_network_and_broadcast_addresses_of_default_zones_are_rejected(
    word: str, which: str, network: str, wider: str
) -> None:
    mistakes = Mistakes()
    locate(nodes(word), zones({}), mistakes)
    assert found(mistakes) == (
        f"item 1: {word} is the {which} address of {network}, which no host can have; leave it out"
        f" or, if the subnet is larger than that, write for example zones: {{site: [{wider}]}}",
    )


def test_broadcast_address_of_a_configured_zone_is_rejected() -> None:
    mistakes = Mistakes()
    locate(nodes("10.15.255.255", "10.1.1.0", "10.1.1.255"), zones({"a": "10.0.0.0/12"}), mistakes)
    assert found(mistakes) == (
        "item 1: 10.15.255.255 is the broadcast address of 10.0.0.0/12, which no host can have;"
        " leave it out or, if the subnet is larger than that, correct the network in zones",
    )


def test_addresses_ending_in_0_or_255_are_accepted_inside_a_cidr_entry() -> None:
    mistakes = Mistakes()
    locate(nodes("10.1.0.0/22"), zones({}), mistakes)
    assert len(mistakes) == 0


def test_range_that_spans_subnets_may_include_their_network_and_broadcast_addresses() -> None:
    mistakes = Mistakes()
    locate(
        nodes("10.1.1.254-10.1.3.1", "2001:db8::ffff:ffff:ffff:ffff-2001:db8:0:1::1"),
        zones({}),
        mistakes,
    )
    assert len(mistakes) == 0
    # A range that only starts or ends on a subnet boundary is still rejected, and so is one across configured zones.
    locate(nodes("10.1.1.0-1", "10.1.1.254-255"), zones({}), mistakes)
    locate(nodes("10.1.1.255-10.1.2.0"), zones({"a": "10.1.1.0/24", "b": "10.1.2.0/24"}), mistakes)
    assert [text.split(" is the ")[0] for text in found(mistakes)] == [
        "item 1: 10.1.1.0", "item 2: 10.1.1.255", "item 1: 10.1.1.255",
    ]  # fmt: skip

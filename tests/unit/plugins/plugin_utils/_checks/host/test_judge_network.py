# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, block, on_host, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import network
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Host,
    Skipped,
    Unknown,
)

FOUND: dict[str, Any] = {
    "interfaces": [
        {
            "name": "eth0",
            "mac": "a6:15:ed:5f:eb:d1",
            "mtu": 1500,
            "addresses": ["10.0.0.5/24", "fd00::5/64"],
        }
    ],
    "routes": [],
    "default": {"dev": "eth0", "via": "10.0.0.1"},
    "complete": True,
}


def judged(found=None, **variables):
    host = Host("n1", frozenset({"kube_node"}), variables)
    return list(network.judge({**FOUND, **(found or {})}, host))


@pytest.mark.parametrize(
    "variables",
    [
        {"ip": "10.0.0.5"},
        {"ip": "10.0.0.5", "ip6": "fd00:0::5"},
        # access_ip and ansible_host may be NAT addresses, so they need not be assigned to an interface.
        {"ip": "10.0.0.5", "access_ip": "203.0.113.9", "ansible_host": "203.0.113.9"},
    ],
)
def test_ip_and_ip6_variables_pass_if_their_addresses_are_assigned_to_an_interface(variables):
    assert judged(**variables) == []


def test_ip_not_assigned_to_an_interface_blocks():
    assert judged(ip="10.0.0.6", ip6="x") == [
        block(
            "ip_not_on_interface",
            f"{name} is {value}, which is not assigned to any interface; this host has 10.0.0.5, fd00::5.",
            f"Correct {name} for this host in the inventory, or give the host that address.",
        )
        for name, value in (("ip", "10.0.0.6"), ("ip6", "x"))
    ]


def test_host_without_any_address_is_reported():
    (problem,) = judged({"interfaces": []}, ip="10.0.0.6")
    assert (
        problem["message"]
        == "ip is 10.0.0.6, which is not assigned to any interface; this host has no address."
    )


def test_address_check_is_skipped_if_ip_is_unset_and_unknown_if_the_address_list_is_missing():
    assert judged() == [
        Skipped("ip_not_on_interface", "The inventory sets neither ip nor ip6 for this host.")
    ]
    assert judged({"interfaces": None, "routes": None, "default": None}, ip="10.0.0.5") == [
        Unknown("ip_not_on_interface", "The ip command did not list the host's addresses."),
        Unknown("default_route_missing", "The ip command did not list the host's routes."),
        Unknown(
            "network_on_two_interfaces",
            "The ip command did not list the host's addresses.",
        ),
    ]
    assert judged({"complete": False}, ip="10.0.0.6") == [
        Unknown("ip_not_on_interface", "The host has more addresses than the check can read."),
        Unknown(
            "network_on_two_interfaces", "The host has more addresses than the check can read."
        ),
    ]
    assert judged({"complete": False}, ip="10.0.0.5") == [
        Unknown("network_on_two_interfaces", "The host has more addresses than the check can read.")
    ]


def test_missing_default_route_warns_if_the_ip_variable_is_set_and_blocks_otherwise():
    assert judged({"default": None}, ip="10.0.0.5") == [
        warn(
            "default_route_missing",
            "The host has no default route: its own processes may not reach Service IPs, and nothing can be "
            "downloaded.",
            Fix(
                "Give the host a default route in its network configuration.",
                [
                    on_host(
                        "ip route add default via GATEWAY",
                        purpose="To add a temporary route (replace GATEWAY with your router)",
                    )
                ],
            ),
        )
    ]
    assert judged({"default": None})[1] == block(
        "default_route_missing",
        "The host has no default route, which Kubespray needs to detect the node address if ip is not set in the "
        "inventory.",
        Fix(
            "Give the host a default route in its network configuration, or set ip for this host in the inventory.",
            [
                on_host(
                    "ip route add default via GATEWAY",
                    purpose="To add a temporary route (replace GATEWAY with your router)",
                )
            ],
        ),
    )


def with_second(*addresses, **more):
    second = {"name": "eth1", "mac": None, "mtu": 1500, "addresses": list(addresses)}
    return judged({"interfaces": [*FOUND["interfaces"], second], **more}, ip="10.0.0.5")


@pytest.mark.parametrize(
    ("address", "network"), [("10.0.0.9/24", "10.0.0.0/24"), ("fd00::9/64", "fd00::/64")]
)
def test_same_network_on_two_interfaces_warns(address, network):
    assert with_second("192.168.1.9/24", address) == [
        warn(
            "network_on_two_interfaces",
            f"{network} is on eth0 and eth1: replies can leave through the wrong interface and be dropped, and the "
            "network plugin may choose a different node address than Kubespray.",
            "Keep the address on only one of these interfaces, or combine them in a bond or bridge.",
        )
    ]


def test_single_address_prefixes_and_distinct_subnets_on_a_second_interface_do_not_warn():
    assert with_second("10.0.0.9/32", "10.0.0.129/25", "fd00::9/128") == []
    assert with_second("10.0.1.9/24", complete=False) == [
        Unknown("network_on_two_interfaces", "The host has more addresses than the check can read.")
    ]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import mtu
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts.answers import Mtu
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Skipped,
    Unknown,
    by_place,
)

VXLAN = {"network": {"plugin": "calico", "encapsulation": "vxlan", "mtu": None}}


def judged(hosts: Any, *more: Any) -> dict[str, list[Any]]:
    """Return the findings for each host."""
    return {**{host: [] for host in hosts}, **by_place(mtu.judge(hosts, *more))}


def judge(settings: Any, **paths: Mtu) -> list[Any]:
    """Return the findings for host a, given the MTU of its path to each other host."""
    return judged("a", {("a", name): path for name, path in paths.items()}, settings)["a"]


@pytest.mark.parametrize("settings", [{}, {"network": None}, VXLAN])
def test_path_mtu_equal_to_the_interface_mtu_passes(settings):
    assert judge(settings, b=Mtu(1500, 1500), c=Mtu(9000, 9000)) == []


def test_path_mtu_below_the_interface_mtu_warns():
    (problem,) = judge(VXLAN, b=Mtu(1500, 1500), c=Mtu(1500, 1420), d=Mtu(1500, 1450))

    assert problem == {
        "id": "mtu_path",
        "severity": "warn",
        "message": "Packets of 1500 bytes from this host do not reach c, d, but packets of 1420 bytes do (expected: "
        "1500 bytes, the MTU of the interface).",
        "fix": "Set calico_mtu: 1370 for all hosts, or raise the MTU to 1500 on all interfaces, switches and tunnels "
        "between the hosts.",
    }


def test_finding_goes_to_the_host_that_large_packets_cannot_reach():
    paths = {
        (source, target): Mtu(1500, 1500)
        for source in "abc"
        for target in "abc"
        if source != target
    }
    paths["a", "c"] = paths["b", "c"] = Mtu(1500, 1400)

    found: dict[str, list[Any]] = judged("abc", paths, VXLAN)
    assert found["a"] == found["b"] == []
    (problem,) = found["c"]
    assert problem["message"] == (
        "Packets of 1500 bytes do not reach this host from a, b, but packets of 1400 bytes do (expected: 1500 bytes, "
        "the MTU of the interface)."
    )


def test_low_path_mtu_is_reported_on_the_receiver_if_the_other_paths_of_the_sender_are_fine():
    paths = {("a", "b"): Mtu(1500, 1500), ("a", "c"): Mtu(1500, 1400), ("b", "a"): Mtu(1500, 1500)}

    found: dict[str, list[Any]] = dict(judged("abc", {**paths, ("c", "b"): Mtu(1500, 1500)}, VXLAN))

    assert {name: len(each) for name, each in found.items()} == {"a": 0, "b": 0, "c": 1}


def test_low_mtu_in_both_directions_is_reported_once():
    paths = {
        (source, target): Mtu(1500, 1500)
        for source in "abc"
        for target in "abc"
        if source != target
    }
    paths.update(dict.fromkeys([("a", "c"), ("b", "c"), ("c", "a"), ("c", "b")], Mtu(1500, 1400)))

    assert {name: len(each) for name, each in judged("abc", paths, VXLAN).items()} == {
        "a": 0,
        "b": 0,
        "c": 1,
    }


def test_low_path_mtu_passes_if_the_pod_mtu_plus_vxlan_overhead_does_not_exceed_it():
    settings = {"network": {"plugin": "calico", "encapsulation": "vxlan", "mtu": 1370}}

    assert judge(settings, b=Mtu(1500, 1420)) == []


def test_pod_mtu_plus_overhead_above_the_interface_mtu_is_reported():
    settings = {"network": {"plugin": "calico", "encapsulation": "vxlan", "mtu": 1500}}

    (problem,) = judge(settings, b=Mtu(1500, 1500))

    assert "(expected: 1550 bytes, the pod MTU of 1500 plus 50 for vxlan)" in problem["message"]
    assert problem["fix"].startswith("Set calico_mtu: 1450 for all hosts")


def test_mtu_fix_names_no_variable_if_the_network_plugin_has_no_mtu_variable():
    settings = {"network": {"plugin": "flannel", "encapsulation": "vxlan"}}

    (problem,) = judge(settings, b=Mtu(1500, 1400))

    assert problem["fix"].startswith("Set the network plugin's MTU to 1350 for all hosts")


def test_mtu_check_is_unknown_if_no_host_replies_to_the_udp_probes():
    assert judge(VXLAN, b=Mtu(1500, None), c=Mtu(None, None)) == [
        Unknown("mtu_path", "The MTU test received no UDP replies from b, c.")
    ]


def test_mtu_check_passes_if_one_host_does_not_reply_but_another_does():
    assert judge(VXLAN, b=Mtu(1500, None), c=Mtu(1500, 1500)) == []


def test_check_is_skipped_without_another_host():
    assert judge(VXLAN) == [Skipped("mtu_path", "No other host was available for the MTU test.")]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the check that kubelet-csr-approver can resolve a node's name."""

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import node_name
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Host, Skipped

NETWORK = {
    "default": {"dev": "eth0"},
    "interfaces": [
        {"name": "eth0", "addresses": ["10.0.1.5/24", "fe80::1/64"]},
        {"name": "docker0", "addresses": ["172.17.0.1/16"]},
    ],
}


def findings(**dns):
    settings = {"dns": {"resolves_nodes": True, "own_names": [], "upstream": [], **dns}}
    host = Host("n1", frozenset({"kube_node"}), {}, settings)
    return [*node_name.judge({"is_known": False, "network": NETWORK}, host)]


def test_an_unknown_name_blocks_and_the_fix_has_the_nodes_subnet():
    (problem,) = findings()
    assert (problem["id"], problem["severity"]) == ("node_name_not_in_dns", "block")
    assert '{"bypassDnsResolution": true, "providerIpPrefixes": ["10.0.1.0/24"]}' in problem["fix"]


def test_a_name_in_dns_etchosts_needs_no_server():
    assert [*map(type, findings(own_names=["10.0.1.5", "n1"]))] == [Skipped]

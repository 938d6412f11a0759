# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A pod route to a removed node is not an overlap. Other routes into the cluster's networks are."""

from __future__ import annotations

import json

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host.network import parse
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import subnets

STALE = {"dst": "10.233.90.0/26", "gateway": "10.0.0.9", "dev": "eth0"}
BIRD = {**STALE, "protocol": "bird"}
CURRENT = {"dst": "10.233.91.0/26", "gateway": "10.0.0.2", "dev": "eth0"}
OVERLAP = ["pod_network_overlap"]


@pytest.mark.parametrize(
    ("plugin", "routes", "expected"),
    [
        ("calico", [BIRD], []),
        ("calico", [{**STALE, "protocol": "80"}], []),
        ("flannel", [STALE, CURRENT], []),
        ("calico", [{**STALE, "protocol": "static"}], OVERLAP),
        ("flannel", [BIRD], OVERLAP),
        ("calico", [{**STALE, "dev": "wg0"}, CURRENT], OVERLAP),
        ("calico", [{**STALE, "dst": "10.233.90.0/24"}, CURRENT], OVERLAP),
        ("calico", [{**BIRD, "dst": "10.233.64.0/18"}], OVERLAP),
        ("calico", [{**BIRD, "dst": "10.233.1.0/26"}], ["service_network_overlap"]),
    ],
)
def test_leftover_pod_route_to_a_removed_node_is_not_reported_as_a_network_overlap(
    plugin, routes, expected
):
    settings = {"plugin": plugin, "pods": ["10.233.64.0/18"], "services": ["10.233.0.0/18"]}
    findings = subnets.judge(
        {"n1": parse("[]", [json.dumps(routes), "[]"])}, settings, ["10.0.0.2"]
    )
    assert [finding["id"] for _host, finding in findings] == expected

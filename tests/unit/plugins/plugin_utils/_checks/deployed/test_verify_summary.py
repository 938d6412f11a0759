# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the node table and the kubeconfig instructions in the summary of verify."""

from __future__ import annotations

from typing import Any

from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import summary
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import Cluster


def node(cluster: Cluster, name: str) -> dict[str, Any]:
    nodes: list[dict[str, Any]] = cluster.part("n1", "kubernetes")["nodes"]
    return next(each for each in nodes if each["name"] == name)


def test_nodes_of_a_healthy_cluster_are_listed_as_ready(cluster):
    found = summary.nodes(cluster)
    assert [each["name"] for each in found] == [
        each["name"] for each in cluster.found["n1"]["kubernetes"]["nodes"]
    ]
    assert {each["status"] for each in found} == {"Ready"}
    assert found[0] == {
        "name": "n1",
        "status": "Ready",
        "roles": ["control-plane"],
        "version": node(cluster, "n1")["version"],
        "address": node(cluster, "n1")["addresses"][0],
    }


def test_status_shows_not_ready_cordoned_and_unknown_nodes(cluster):
    node(cluster, "n2").update(ready="False", cordoned=True, addresses=[])
    node(cluster, "n1").update(ready="what?")
    states = {each["name"]: (each["status"], each["address"]) for each in summary.nodes(cluster)}
    assert states["n2"] == ("NotReady,SchedulingDisabled", "")
    assert states["n1"][0] == "Unknown"


def test_no_nodes_are_listed_without_an_api_server(cluster):
    for probe in cluster.found.values():
        probe["kubernetes"] = None
    assert summary.nodes(cluster) == []


NODES = [
    {"name": "node-1", "status": "Ready", "roles": ["control-plane"], "version": "v1.35.4", "address": "10.1.1.2"},
    {"name": "n2", "status": "NotReady", "roles": [], "version": "v1.35.4", "address": "10.1.1.3"},
]  # fmt: skip


def test_summary_explains_how_to_use_a_fetched_kubeconfig():
    assert summary.text(NODES, "node-1", "/my prod/artifacts/admin.conf", True) == (
        "NODES\n"
        "NAME    STATUS    ROLES          VERSION  ADDRESS\n"
        "n2      NotReady  <none>         v1.35.4  10.1.1.3\n"
        "node-1  Ready     control-plane  v1.35.4  10.1.1.2\n"
        "\n"
        "The kubeconfig is /my prod/artifacts/admin.conf: cluster admin credentials, readable only by you.\n"
        "It is not merged into any other kubeconfig. Next:\n"
        "  export KUBECONFIG='/my prod/artifacts/admin.conf'\n"
        "  kubectl get pods -A"
    )
    without = summary.text(NODES, "node-1", "/p/admin.conf", False)
    assert without.endswith(
        "\nThis machine has no kubectl; root on node-1 can run kubectl without setting KUBECONFIG."
    )


def test_summary_shows_the_command_to_fetch_the_kubeconfig_if_it_was_not_fetched():
    assert summary.text(NODES, "node-1", "", True).endswith(
        "\n\n"
        "To use the cluster, run on node-1 as root:\n  kubectl get pods -A\n"
        "To get its kubeconfig onto this machine, readable only by you:\n"
        "  ansible-playbook k8n.cluster.verify -b -e k8n_fetch_kubeconfig=true"
    )


def test_long_node_table_is_truncated_with_unhealthy_nodes_first():
    many = [{**NODES[0], "name": f"n{number}"} for number in range(100)] + [NODES[1]]
    lines = summary.text(many, "n0", "", True).splitlines()
    assert lines[2].startswith("n2 ") and "NotReady" in lines[2]
    assert lines[42:44] == ["and 61 more", ""]

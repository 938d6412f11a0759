# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests that a check never passes if its data could not be read or evaluated."""

from __future__ import annotations

import graphlib
import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import pods
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.pods import pods as system_pods
from ansible_collections.k8n.cluster.plugins.module_utils._host import failures
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import (
    causes,
    check,
    nodes,
    shape,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import CLUSTER
from healthy_cluster import lose, probe, whole

CRASHING = {
    "state": {"waiting": {"reason": "CrashLoopBackOff"}},
    "lastState": {"terminated": {"exitCode": 1, "reason": "Error"}},
}


def problems(cluster):
    hosts, of_cluster = check.judge(cluster, {})
    return {
        (place, each["id"]): each
        for place, said in {**hosts, CLUSTER: of_cluster}.items()
        for each in said.problems
    }


def blocking(cluster):
    return {key for key, each in problems(cluster).items() if each["severity"] == "block"}


def with_pods(statuses):
    cluster = whole()
    items = [
        {"metadata": {"name": name}, "spec": {"nodeName": "n1"}, "status": each}
        for name, each in statuses.items()
    ]
    cluster.found["n1"]["kubernetes"]["pods"]["not_well"] = pods.pods({"items": items}, 0)[
        "not_well"
    ]
    return cluster


@pytest.mark.parametrize(
    "key", ["nodes", "pods", "daemonsets", "dns_replicas", "dns_policies", "webhooks"]
)
def test_failure_to_list_a_kubernetes_resource_type_blocks(key):
    cluster = whole()
    cluster.found["n1"]["kubernetes"].update({key: None, "errors": {key: "Timeout"}})

    assert blocking(cluster) == {(CLUSTER, "cluster_unreadable")}
    assert problems(cluster)[CLUSTER, "cluster_unreadable"]["message"].endswith("On n1: Timeout.")


@pytest.mark.parametrize("key", ["members", "health"])
def test_failure_to_read_the_etcd_member_list_or_health_blocks(key):
    cluster = whole()
    for each in cluster.found.values():
        each["etcd"][key] = None

    assert blocking(cluster) == {(CLUSTER, "etcd_unreadable")}


def test_control_plane_host_that_was_not_probed_causes_no_finding():
    cluster = whole()
    lose(cluster, "n1")

    assert problems(cluster) == {}


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        (lambda part: part.update(readyz="failed checks: etcd"), "api_server_not_ready"),
        (
            lambda part: part["components"][1].update(manifest=False),
            "control_plane_component_missing",
        ),
        (
            lambda part: part["components"][0].update(error="refused"),
            "control_plane_component_unhealthy",
        ),
    ],
)
def test_broken_control_plane_component_blocks(change, expected):
    cluster = whole()
    change(cluster.found["n1"]["control_plane"])

    assert blocking(cluster) == {("n1", expected)}


def test_unavailable_apiservice_uninitialized_node_and_disabled_systemd_unit_only_warn():
    cluster = whole()
    cluster.found["n1"]["control_plane"]["api_services"] = [
        {"name": "v1.example.org", "why": "no Service"}
    ]
    cluster.found["n1"]["kubernetes"]["nodes"][1]["taints"] = [
        "node.cloudprovider.kubernetes.io/uninitialized:NoSchedule"
    ]
    cluster.found["n2"]["failures"] = [{"part": "settings", "reason": f"{failures.TIMEOUT}details"}]
    cluster.found["n3"]["not_enabled"] = [{"unit": "etcd.service", "state": "disabled"}]

    assert {key: each["severity"] for key, each in problems(cluster).items()} == {
        (CLUSTER, "api_service_unavailable"): "warn",
        ("n2", "node_uninitialized"): "warn",
        ("n2", "check_timed_out"): "warn",
        ("n3", "service_not_enabled"): "warn",
    }


def test_crashing_scheduler_is_still_reported_among_500_other_crashing_pods():
    names = [*(f"filebeat-{number}" for number in range(500)), "kube-scheduler-n1"]
    cluster = with_pods(
        {name: {"phase": "Running", "containerStatuses": [CRASHING]} for name in names}
    )

    assert blocking(cluster) == {("n1", "system_pod_not_running")}
    assert "logs kube-scheduler-n1" in problems(cluster)["n1", "system_pod_not_running"]["fix"]


def test_ready_container_whose_last_termination_has_no_timestamps_causes_no_finding():
    container = {
        "ready": True, "restartCount": 4, "state": {"running": {"startedAt": "2026-01-01T00:00:00Z"}},
        "lastState": {"terminated": {"reason": "ContainerStatusUnknown", "startedAt": None, "finishedAt": None}},
    }  # fmt: skip

    assert (
        problems(with_pods({"coredns-a": {"phase": "Running", "containerStatuses": [container]}}))
        == {}
    )


@pytest.mark.parametrize(
    ("init", "main", "options"),
    [
        (
            CRASHING,
            {"state": {"waiting": {"reason": "PodInitializing"}}},
            "-c install-cni --previous",
        ),
        (
            {"state": {"running": {}}},
            {"state": {"waiting": {"reason": "PodInitializing"}}},
            "-c install-cni",
        ),
        ({"state": {"terminated": {"exitCode": 0}}}, CRASHING, "-c calico-node --previous"),
    ],
)
def test_suggested_kubectl_logs_command_selects_the_failing_container(init, main, options):
    status = {
        "phase": "Pending",
        "initContainerStatuses": [{"name": "install-cni", **init}],
        "containerStatuses": [{"name": "sidecar", "ready": True}, {"name": "calico-node", **main}],
    }

    (found,) = problems(with_pods({"calico-node-a": status})).values()

    assert f"container {options.split()[1]})" in found["message"]
    assert found["fix"].endswith(f"logs calico-node-a {options}")


def test_exception_in_one_check_is_reported_and_the_other_checks_still_run(monkeypatch):
    cluster = whole()
    cluster.found["n1"]["kubernetes"]["nodes"][1]["pressure"] = [
        {"type": "DiskPressure", "why": ""}
    ]
    monkeypatch.setattr(nodes, "_skew", lambda *_arguments: 1 / 0)

    assert blocking(cluster) == {
        ("n2", "node_pressure"),
        *((host, "check_crashed") for host in cluster.hosts),
    }
    assert problems(cluster)["n2", "check_crashed"]["message"].endswith(
        "Not checked: version_skew."
    )


@pytest.mark.parametrize(
    ("prefix", "expected"),
    [(failures.TIMEOUT, "check_timed_out"), (failures.CRASH, "check_crashed")],
)
@pytest.mark.parametrize(
    "part", ["etcd", "kubernetes", "control_plane", "kubelet", "dns", "certificates", "sysctl"]
)
def test_crash_or_timeout_while_collecting_data_on_a_host_blocks(part, prefix, expected):
    cluster = whole()
    cluster.found["n1"].update(
        {part: None, "failures": [{"part": part, "reason": f"{prefix}details"}]}
    )

    assert shape.fits(cluster.found["n1"], shape.PROBE)
    assert blocking(cluster) == {("n1", expected)}


def test_probe_result_saved_by_release_0_1_0_is_still_valid_under_the_current_schema():
    added = ("control_plane", "not_enabled", "pause_image", "failures")

    assert shape.fits(
        {key: value for key, value in probe("n1").items() if key not in added}, shape.PROBE
    )


def test_cause_and_symptom_table_has_no_cycle():
    """With a cycle, each finding in it would be hidden as the symptom of another, and verify would pass."""
    graph = graphlib.TopologicalSorter()
    for effect, explained_by, _where in causes._CAUSES:
        graph.add(effect, *explained_by)

    assert "pod_network_broken" in graph.static_order()


@pytest.mark.parametrize(("reason", "unhealthy"), [("Error", 1), ("Unknown", 0)])
def test_container_restart_caused_by_a_power_loss_does_not_mark_the_pod_unhealthy(
    reason, unhealthy
):
    at = "1970-01-01T00:00:00Z"
    ended = {"terminated": {"reason": reason, "exitCode": 255, "startedAt": at, "finishedAt": at}}
    container = {
        "ready": True,
        "restartCount": 3,
        "state": {"running": {"startedAt": at}},
        "lastState": ended,
    }
    pod = {
        "metadata": {"name": "a"},
        "status": {"phase": "Running", "containerStatuses": [container]},
    }
    assert len(system_pods({"items": [pod]}, 10)["not_well"]) == unhealthy

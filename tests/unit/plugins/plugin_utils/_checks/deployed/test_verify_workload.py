# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for verify's traffic test between pods, from choosing the probes to the findings, with simulated hosts."""

from __future__ import annotations

import os
import subprocess
from collections import Counter

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import CLUSTER
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.workload import (
    blame,
    layers,
    plan,
    runs,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._report.matrices import matrices
from ansible_collections.k8n.cluster.plugins.plugin_utils._report.model import Known
from hypothesis import given, settings
from hypothesis import strategies as st
from simulated_workload import Simulation, cluster_of


def failing(kinds, source=None, target=None, share=1):
    return lambda host, probe: (
        share
        * (
            probe["kind"] in kinds.split()
            and source in (None, host)
            and target in (None, probe["target"])
        )
    )


def cut_off(node):
    """Return a failure model for Simulation: the pods of `node` are isolated, and half of all Service traffic fails."""

    def fails(host, probe):
        if probe["kind"] == "kubelet":
            return 0
        return node in (host, probe["target"]) or 0.5 * (probe["kind"] in ("service", "dns_udp"))

    return fails


def severities(problems):
    return {key: each["severity"] for key, each in problems.items()}


@pytest.mark.parametrize(("age", "patience"), [(None, 20), (35, 95), (3600, 20), (-(10**9), 130)])
def test_workload_test_waits_longer_if_the_api_server_restarted_recently(age, patience):
    cluster = cluster_of(3)
    cluster.found["n1"]["control_plane"]["api_server_seconds"] = age

    assert plan.make(cluster, (), 0, "owner")["patience"] == patience


def test_healthy_cluster_passes_all_traffic_checks_and_the_test_namespace_is_deleted():
    test = Simulation(cluster_of(3))

    assert test.verify() == {}
    assert {check.id for check in layers.CHECKS} <= set(test.places["n2"].passed)
    assert test.verdict["text"] == (
        "Workload test passed: pods ran on 3 of 3 nodes, and 94 of 94 probes passed (6 node-to-node paths)."
    )
    assert test.requests[-1][1:] == ("delete", {"namespaces": [test.requests[0][2]["namespace"]]})


@pytest.mark.parametrize("size", [3, 10, 30])
def test_node_isolated_from_the_pod_network_yields_one_finding_at_any_cluster_size(size):
    test = Simulation(cluster_of(size), cut_off("n3"))
    test.cluster.found["n3"]["dns"]["answers"][0]["error"] = "no answer"

    assert severities(test.verify()) == {("n3", "pod_network_broken"): "block"}
    assert test.verdict["status"] == "failed"
    (matrix,) = matrices([{"workload": test.verdict}], dict.fromkeys(test.cluster.hosts, Known()))
    assert len(matrix.rows) == min(size, 16)
    assert set(matrix.values[matrix.rows.index("n3")]) == {None, 8}


def test_pod_network_finding_names_the_failing_direction_protocol_and_ip_family():
    def fails(_host, probe):
        return probe["kind"] == "loss" and probe["address"] == "fd86::2"

    assert Simulation(cluster_of(3), fails).verify()["n2", "pod_network_broken"]["message"] == (
        "Pod network: traffic fails from pods on n1, n3 to pods on this node (UDP, IPv6). fd86::2 port 8080: timeout."
    )


@pytest.mark.parametrize(
    ("fails", "place", "check", "severity"),
    [
        (failing("pod", source="n2"), "n2", "pod_network_broken", "block"),
        (failing("pod", "n2", "n3"), "n3", "pod_network_broken", "block"),
        (failing("pod loss mtu stream dns_udp"), CLUSTER, "pod_network_broken", "block"),
        (failing("mtu stream", target="n2"), "n2", "pod_mtu_wrong", "block"),
        (failing("stream", target="n2"), "n2", "pod_mtu_wrong", "block"),
        (failing("host_to_pod", "n1"), "n1", "host_to_pod_blocked", "block"),
        (
            failing("service own_node_port node_port api", target="n3"),
            "n3",
            "service_unreachable",
            "block",
        ),
        (failing("service own_node_port node_port"), CLUSTER, "service_unreachable", "block"),
        (failing("service", share=0.25), CLUSTER, "service_unreachable", "warn"),
        (failing("api", "n2", share=0.25), "n2", "pod_to_api_blocked", "block"),
        (failing("dns_tcp", "n2"), "n2", "pod_dns_failed", "block"),
        (failing("dns_udp", share=0.5), CLUSTER, "pod_dns_failed", "block"),
        (failing("node_port", target="n2"), "n2", "node_port_unreachable", "block"),
        (failing("node_port"), CLUSTER, "node_port_unreachable", "warn"),
        (failing("kubelet", target="n2"), "n2", "kubelet_unreachable", "block"),
        (failing("kubelet"), "n1", "kubelet_unreachable", "block"),
    ],
)
def test_each_kind_of_traffic_failure_yields_one_finding_on_the_responsible_host(
    fails, place, check, severity
):
    test = Simulation(cluster_of(3), fails)

    assert severities(test.verify()) == {(place, check): severity}
    assert test.verdict["status"] == {"block": "failed", "warn": "incomplete"}[severity]


@pytest.mark.parametrize(
    ("hosts", "state", "place", "check", "severity"),
    [
        ("n2", "not_started", "n2", "pod_not_started", "block"),
        ("n2", "skipped", "n2", "node_not_tested", "warn"),
        ("n1 n2 n3", "rejected", CLUSTER, "workload_not_tested", "warn"),
        ("n1 n2 n3", "api_failed", CLUSTER, "workload_not_created", "block"),
        ("n1 n2 n3", "not_created", CLUSTER, "workload_not_created", "block"),
        ("n1 n2 n3", "not_scheduled", CLUSTER, "workload_not_created", "block"),
    ],
)
def test_a_pod_that_does_not_run_is_reported_with_its_reason(hosts, state, place, check, severity):
    test = Simulation(cluster_of(3), pods=dict.fromkeys(hosts.split(), (state, "THE REASON")))

    found = test.verify()

    assert severities(found) == {(place, check): severity}
    assert found[place, check]["message"].endswith(": THE REASON.")
    assert {check.id for check in layers.CHECKS} & set(test.places["n2"].passed) == {
        "kubelet_unreachable"
    }
    assert test.verdict["status"] != "passed"


@pytest.mark.parametrize(
    ("fails", "expected"),
    [
        (
            lambda _host, probe: probe["kind"] != "kubelet",
            {(CLUSTER, "workload_not_tested"): "warn"},
        ),
        (failing("api"), {(CLUSTER, "workload_not_tested"): "warn"}),
        (cut_off("n2"), {("n2", "pod_network_broken"): "block"}),
        (failing("mtu"), {(CLUSTER, "pod_mtu_wrong"): "block"}),
    ],
)
def test_global_network_policy_downgrades_only_failures_that_a_policy_could_cause(fails, expected):
    assert (
        severities(
            Simulation(cluster_of(3), fails, policies=["globalnetworkpolicies/deny"]).verify()
        )
        == expected
    )


def test_controller_that_creates_no_pod_for_a_job_blocks_even_if_traffic_passes():
    test = Simulation(cluster_of(3), fault="no pod was created for a new Job: timeout")

    assert severities(test.verify()) == {(CLUSTER, "workload_not_created"): "block"}


def test_disabled_workload_test_contacts_no_host_and_reports_its_checks_as_skipped():
    test = Simulation(cluster_of(3))

    assert (
        test.verify(test.records(planned=plan.stopped("disabled", "verify ran in check mode")))
        == {}
    )
    assert test.requests == []
    assert test.verdict["text"] == "Traffic was not tested: verify ran in check mode."
    assert "pod_network_broken" in dict(test.places["n2"].skipped)


def test_batch_results_of_release_0_1_0_report_traffic_as_not_tested():
    test = Simulation(cluster_of(3))

    assert test.verify({host: {} for host in test.cluster.hosts}) == {}
    assert test.verdict["status"] == "not_run"


def test_results_of_single_host_batches_are_merged_and_cover_both_traffic_directions():
    test = Simulation(cluster_of(3), cut_off("n3"))
    merged = {host: test.records([host])[host] for host in test.cluster.hosts}

    assert [*test.verify(merged)] == [("n3", "pod_network_broken")]
    assert test.verdict["failed_probes"] == {
        "n1": {"n2": 0, "n3": 8},
        "n2": {"n1": 0},
        "n3": {"n1": 8},
    }


def test_traffic_failure_between_two_nodes_is_suppressed_if_either_has_a_known_cause():
    test = Simulation(cluster_of(3), cut_off("n2"))
    test.cluster.found["n3"]["kubelet"]["service"] = "inactive"
    test.cluster.found["n2"]["kubelet"]["ranges"][0]["address"] = "10.233.99.1/24"

    assert [*test.verify()] == [("n2", "pod_range_differs"), ("n3", "kubelet_not_running")]


def test_stopped_test_pod_is_reported_as_an_untested_node_instead_of_a_network_fault():
    test = Simulation(cluster_of(3), failing("pod loss mtu", target="n2"))
    test.results["n2", "probe"] = {"error": "the test pod was stopped"}

    assert severities(test.verify()) == {("n2", "node_not_tested"): "warn"}


@pytest.mark.parametrize(
    "result", [{"failed": True, "msg": "timed out"}, {"found": {"probes": []}}, {"found": 7}]
)
@pytest.mark.parametrize("step", ["create", "probe"])
def test_failed_or_malformed_create_or_probe_step_blocks_and_the_namespace_is_still_deleted(
    step, result
):
    test = Simulation(cluster_of(3))
    test.results["n1", step] = result

    assert [*severities(test.verify()).values()] == ["block"]
    assert test.requests[-1][1] == "delete"


def test_node_with_a_stopped_kubelet_gets_no_test_pod_and_no_additional_finding():
    test = Simulation(cluster_of(3))
    test.cluster.found["n2"]["kubelet"]["service"] = "inactive"

    assert [*test.verify()] == [("n2", "kubelet_not_running")]
    assert [*test.requests[0][2]["hosts"]] == ["n1", "n3"]


@pytest.mark.parametrize("level", ["off", "warn"])
def test_broken_pod_traffic_is_reported_if_the_check_for_its_cause_is_set_to_off_or_warn(level):
    test = Simulation(cluster_of(3), cut_off("n2"))
    test.cluster.found["n2"]["sysctl"]["differ"] = [
        {"key": "net/ipv4/ip_forward", "written": "1", "running": "0"}
    ]

    assert [*test.verify()] == [("n2", "sysctl_not_loaded")]
    assert ("n2", "pod_network_broken") in test.verify(levels={"sysctl_not_loaded": level})


@pytest.mark.parametrize(
    ("variables", "kind"),
    [
        ({"dns_mode": "manual"}, "dns_udp"),
        ({"kube_proxy_nodeport_addresses": "[192.168.0.0/24]"}, "node_port"),
    ],
)
def test_dns_and_node_ports_are_not_probed_if_inventory_variables_disable_or_restrict_them(
    variables, kind
):
    test = Simulation(cluster_of(3), failing(kind, target="n2"))
    test.cluster.hosts["n2"].variables.update(variables)

    assert test.verify() == {}


def test_number_of_probes_per_worker_is_the_same_for_30_and_300_nodes():
    def most(size):
        test = Simulation(cluster_of(size))
        assert test.verify() == {}
        return max(
            Counter(each.source for each in test.workload.probes if each.source != "n1").values()
        )

    assert most(30) == most(300)


def test_old_test_namespaces_are_deleted_only_if_expired_or_left_by_a_dead_local_process():
    with subprocess.Popen(["true"]) as ended:
        pass
    owners = {
        "alive": runs.owner(os.getpid()),
        "killed": runs.owner(ended.pid),
        "elsewhere": f"0/{ended.pid}",
    }
    others = [
        {"namespace": name, "owner": owner, "expired": False} for name, owner in owners.items()
    ]
    test = Simulation(
        cluster_of(3), other_runs=[*others, {"namespace": "old", "owner": "", "expired": True}]
    )
    test.results["n1", "delete"] = {"error": "refused"}

    test.records()

    own, *removed = test.requests[-1][2]["namespaces"]
    assert removed == ["killed", "old"]
    assert test.warning.endswith(f"\n  kubectl delete namespace --ignore-not-found {own}")


@settings(derandomize=True, deadline=None, max_examples=100, database=None)
@given(st.dictionaries(st.tuples(*[st.sampled_from("abcde")] * 2), st.booleans(), min_size=1))
def test_each_failed_node_pair_is_attributed_once_and_never_to_an_unrelated_node(tried):
    failed = [pair for pair, fails in tried.items() if fails]

    blamed = [(node, pair) for node, pairs in blame.blame(tried, failed) for pair in pairs]

    assert sorted(pair for _node, pair in blamed) == sorted(failed)
    assert all(node in (None, *pair) for node, pair in blamed)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the webhook, disruption budget and DNS checks, and for hiding findings that are symptoms of others."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    block,
    on_control_node,
    on_host,
    warn,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import causes, dns, rules
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import CLUSTER
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Judged,
    Skipped,
    Unknown,
)


def judged(judge, cluster) -> list[tuple[str, Any]]:
    return list(judge.judge(cluster))


def of_cluster(judge, cluster) -> list[Any]:
    return [found for place, found in judged(judge, cluster) if place == CLUSTER]


def test_healthy_cluster_passes(cluster):
    assert judged(rules, cluster) == judged(dns, cluster) == []


def test_checks_are_unknown_without_an_api_server(cluster):
    cluster.found["n1"]["kubernetes"].update(
        webhooks=None, budgets=None, dns_policies=None, pods=None
    )
    for judge in (rules, dns):
        assert {found.id for found in of_cluster(judge, cluster)} == {
            check.id for check in judge.CLUSTER_CHECKS
        }


def test_unresponsive_webhook_blocks(cluster):
    silent = {
        "kind": "validatingwebhookconfigurations",
        "configuration": "guard",
        "target": "the Service guard/webhook",
        "error": "the Service does not exist",
    }
    cluster.found["n1"]["kubernetes"]["webhooks"] = {
        "count": 3,
        "found": [{**silent, "rules": ["CREATE of pods"]}, {**silent, "rules": ["CREATE of pods", "* of *"]}],
        "more": 0,
    }  # fmt: skip

    assert judged(rules, cluster) == [
        (
            CLUSTER,
            block(
                "webhook_silent",
                "The validatingwebhookconfiguration guard must approve every CREATE of pods, * of *, but the Service "
                "guard/webhook is not responding: the Service does not exist. The API server "
                "rejects all such requests.",
                Fix(
                    "Restore the service behind the webhook if you can. If you delete the webhook "
                    "configuration, these requests bypass the webhook.",
                    [
                        on_host(
                            "kubectl delete validatingwebhookconfiguration guard",
                            "n1",
                            purpose="Otherwise",
                        )
                    ],
                ),
            ),
        )
    ]


def test_disruption_budget_that_allows_no_eviction_warns(cluster):
    cluster.found["n1"]["kubernetes"]["budgets"] = {
        "found": [{"namespace": "shop", "name": "db", "pods": 2, "needed": 2}],
        "more": 4,
    }

    assert judged(rules, cluster) == [
        (
            CLUSTER,
            warn(
                "disruption_never_allowed",
                "A PodDisruptionBudget allows no evictions, even when all its pods are healthy: shop/db (2 of 2 pods "
                "must stay available). There are 4 more. This blocks node drains and upgrades.",
                Fix(
                    "Add replicas to the workload, or allow one disruption with the command below.",
                    [
                        on_host(
                            'kubectl -n shop patch poddisruptionbudget db --type merge -p "spec: {minAvailable: '
                            'null, maxUnavailable: 1}"',
                            "n1",
                        )
                    ],
                ),
            ),
        )
    ]


def test_network_policy_that_isolates_coredns_blocks(cluster):
    cluster.found["n1"]["kubernetes"]["dns_policies"] = ["deny-all"]

    assert judged(rules, cluster) == [
        (
            CLUSTER,
            block(
                "dns_policy_refuses",
                "NetworkPolicies in kube-system select CoreDNS, and none of them allows ingress on UDP port 53: "
                "deny-all. If the CNI plugin enforces them, pods cannot resolve names.",
                Fix(
                    "If you need these policies, allow UDP and TCP port 53 in one of them.",
                    [
                        on_host(
                            "kubectl -n kube-system delete networkpolicy deny-all",
                            "n1",
                            purpose="Otherwise",
                        )
                    ],
                ),
            ),
        )
    ]


def test_coredns_scaled_to_zero_blocks(cluster):
    cluster.found["n1"]["kubernetes"]["dns_replicas"][0]["replicas"] = 0
    cluster.found["n1"]["kubernetes"]["pods"]["dns"] = {"count": 0, "ready": 0}

    assert of_cluster(dns, cluster) == [
        block(
            "cluster_dns_down",
            "The Deployment coredns in kube-system is scaled to 0: pods cannot resolve names.",
            Fix(
                "Scale CoreDNS up.",
                [on_host("kubectl -n kube-system scale deployment coredns --replicas=2", "n1")],
            ),
        )
    ]


@pytest.mark.parametrize("deployments", [[], [{"name": "coredns", "replicas": 0}]])
def test_missing_coredns_does_not_block_with_manual_dns_mode(cluster, deployments):
    """With dns_mode manual, DNS is installed after the cluster, and an upgrade scales kubeadm's CoreDNS to 0."""
    for host in cluster.hosts.values():
        host.variables["dns_mode"] = "manual"
    cluster.found["n1"]["kubernetes"]["dns_replicas"] = deployments
    cluster.found["n1"]["kubernetes"]["pods"]["dns"] = {"count": 0, "ready": 0}
    cluster.found["n2"]["dns"]["answers"][0]["error"] = "no answer within 2 s"

    assert judged(dns, cluster) == [
        (
            CLUSTER,
            Skipped("cluster_dns_down", "with this dns_mode Kubespray does not install CoreDNS."),
        ),
        (
            "n2",
            warn(
                "cluster_dns_silent",
                "The DNS servers for pods on this host cannot resolve kubernetes.default.svc.cluster.local: "
                "10.233.0.3 (no answer within 2 s).",
                "Install a cluster DNS server at the address in manual_dns_server: Kubespray installs none with this "
                "dns_mode.",
            ),
        ),
    ]


def test_missing_coredns_pods_or_deployment_are_reported(cluster):
    cluster.found["n1"]["kubernetes"]["pods"]["dns"] = {"count": 0, "ready": 0}
    (found,) = of_cluster(dns, cluster)
    assert found["fix"] == (
        "Correct the error in the events of the CoreDNS ReplicaSet.\n"
        "To find the cause, run on n1 as root:\n"
        "  kubectl -n kube-system describe replicasets -l k8s-app=kube-dns"
    )

    cluster.found["n1"]["kubernetes"]["dns_replicas"] = []
    (found,) = of_cluster(dns, cluster)
    assert found == block(
        "cluster_dns_down",
        "There is no CoreDNS pod in kube-system, and no CoreDNS Deployment: pods cannot resolve names.",
        Fix(
            "Deploy again: Kubespray recreates CoreDNS.",
            [on_control_node("ansible-playbook k8n.cluster.deploy -b -e k8n_unprotected=true")],
        ),
    )
    # If pods are given no cluster DNS server, CoreDNS is not required.
    for host in cluster.found:
        cluster.found[host]["dns"]["answers"] = []
    assert of_cluster(dns, cluster) == [
        Skipped("cluster_dns_down", "the kubelets are configured without cluster DNS (dns_mode).")
    ]


def explained(**places):
    """Run causes.explain and return the remaining problem ids and unknown checks of each host and the cluster."""
    judged = {
        place.replace("cluster", CLUSTER): Judged(
            problems=[
                (block if level == "block" else warn)(name, "m", "f")
                for name, level in said.items()
            ],
            passed=["etcd_member_unhealthy"] if not said else [],
        )
        for place, said in places.items()
    }
    causes.explain(judged)
    return {
        place: ([each["id"] for each in found.problems], [tuple(each) for each in found.unknown])
        for place, found in judged.items()
    }


def test_symptom_is_downgraded_to_unknown_if_its_likely_cause_is_also_reported():
    found = explained(
        n1={"kubelet_not_running": "block", "node_not_ready": "block", "node_cordoned": "warn"},
        n2={"node_not_ready": "block", "cluster_dns_silent": "block"},
        cluster={"cluster_dns_down": "block"},
    )

    assert found == {
        "n1": (
            ["kubelet_not_running", "node_cordoned"],
            [("node_not_ready", "kubelet_not_running may be the cause; fix that first.")],
        ),
        # The kubelet on n2 runs, so the failure on n1 does not explain node_not_ready here.
        "n2": (
            ["node_not_ready"],
            [
                (
                    "cluster_dns_silent",
                    "cluster_dns_down on (cluster) may be the cause; fix that first.",
                )
            ],
        ),
        CLUSTER: (["cluster_dns_down"], []),
    }


def test_dns_failures_are_suppressed_if_a_host_is_not_registered_as_a_node():
    found = explained(
        n1={"node_missing": "block", "cluster_dns_silent": "block"},
        n2={"cluster_dns_silent": "block"},
    )
    assert [problems for problems, _unknown in found.values()] == [["node_missing"], []]


def test_dns_failures_on_other_hosts_are_suppressed_if_a_node_is_not_ready():
    found = explained(
        n1={"kubelet_not_running": "block", "node_not_ready": "block"},
        n2={"cluster_dns_silent": "block"},
    )
    assert found["n2"] == (
        [], [("cluster_dns_silent", "node_not_ready on n1 may be the cause; fix that first.")],
    )  # fmt: skip


def test_unreachable_host_suppresses_node_not_ready_but_not_its_unhealthy_etcd_member():
    found = explained(
        n1={"unreachable": "block", "etcd_member_unhealthy": "block", "node_not_ready": "block"}
    )
    assert found["n1"][0] == ["unreachable", "etcd_member_unhealthy"]


def test_kubelet_not_running_is_suppressed_if_the_api_server_rejects_its_credentials():
    found = explained(n1={"kubelet_not_running": "block", "kubelet_refused": "block"})
    assert found["n1"][0] == ["kubelet_refused"]


def test_expired_certificate_is_reported_in_place_of_the_rejection_that_it_causes():
    found = explained(n1={"kubelet_refused": "block", "certificate_expires": "block"})
    assert found["n1"][0] == ["certificate_expires"]


def test_warning_never_suppresses_a_blocking_finding():
    found = explained(
        n1={"cluster_dns_silent": "block"},
        n2={"system_pod_not_running": "warn"},
        n3={"system_pod_not_running": "block"},
    )
    assert found["n1"] == (
        [], [("cluster_dns_silent", "system_pod_not_running on n3 may be the cause; fix that first.")],
    )  # fmt: skip
    found = explained(n1={"cluster_dns_silent": "block"}, n2={"system_pod_not_running": "warn"})
    assert found["n1"] == (["cluster_dns_silent"], [])


@pytest.mark.parametrize("whole", [True, False])
def test_api_server_failure_is_attributed_to_etcd_only_if_no_etcd_member_is_healthy(whole):
    others: dict[str, dict[str, str]] = {} if whole else {"n2": {}}
    found = explained(n1={"etcd_member_unhealthy": "block", "api_server_silent": "block"}, **others)

    assert ("api_server_silent" in found["n1"][0]) is not whole


def test_cause_and_symptom_table_contains_only_registered_check_ids():
    from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.registry import REGISTRY

    named = {name for effect, others, _where in causes._CAUSES for name in (effect, *others)}
    assert named <= set(REGISTRY)


def test_check_with_an_unknown_result_does_not_suppress_other_findings():
    judged = {
        "n1": Judged(
            problems=[block("node_not_ready", "m", "f")],
            unknown=[Unknown("kubelet_not_running", "x")],
        )
    }
    causes.explain(judged)
    assert [each["id"] for each in judged["n1"].problems] == ["node_not_ready"]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stages which show that verify's test pods are safe to run on a production cluster.

test_broken.py covers the faults that verify finds with them.
"""

from __future__ import annotations

import json
import signal
from concurrent.futures import ThreadPoolExecutor

from _application import NAMESPACE
from _cluster import KILLED, PLAN, VERIFY, Watch, kill, well
from _default import HOME, PASSWORD
from _drill import wait_for_pods
from _invariants import verify
from _kubernetes import apply, items, kubectl, settles

PASSED = "Workload test passed: pods ran on"
LISTENING = "Start listeners in the test pods"


def workload_test(cluster):
    _a_run_does_not_disturb_one_that_is_under_way(cluster)
    _the_next_run_removes_what_a_killed_one_left(cluster)
    _check_mode_the_variable_and_plan_create_nothing(cluster)
    _one_worker_is_tested_against_the_control_plane(cluster)
    _batches_are_merged(cluster)
    if cluster.network_plugin == "flannel":
        _a_cluster_wide_default_deny_is_a_warning(cluster)


def starting_pod(cluster):
    """If a system pod is still starting, verify suggests waiting for it.

    The test pod is named coredns-slow so that verify treats it as essential. A startup probe keeps it unready until
    verify has seen it.
    """
    container = {
        "name": "slow",
        "image": cluster.image,
        "command": ["sleep", "600"],
        "startupProbe": {"exec": {"command": ["true"]}, "initialDelaySeconds": 45},
    }
    metadata = {"name": "coredns-slow", "namespace": "kube-system"}
    spec = {"terminationGracePeriodSeconds": 1, "containers": [container]}
    apply(cluster, [{"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec}])
    pod = "pod coredns-slow --namespace kube-system"
    assert settles(lambda: "Running" in kubectl(cluster, f"get {pod}"))

    ran = cluster.run(*VERIFY, "-e", "k8n_verify_workload=false")

    assert ran.code == 2
    well(wait_for_pods(cluster, ran))
    assert " 1/1 " in kubectl(cluster, f"get {pod}")
    kubectl(cluster, f"delete {pod}")


def leftovers(cluster):
    kinds = "namespaces,priorityclasses,pods,services"
    return items(cluster, f"{kinds} --all-namespaces --selector app.kubernetes.io/name=k8n-verify")


def is_clean(cluster):
    listeners = (cluster.on_host(host, "pgrep -u 65534 python").stdout for host in cluster.hosts)
    return not leftovers(cluster) and not any(listeners)


def _a_run_does_not_disturb_one_that_is_under_way(cluster):
    second = []

    def meanwhile(first):
        first.send_signal(signal.SIGSTOP)
        second.append(cluster.run(*VERIFY))
        first.send_signal(signal.SIGCONT)

    first = cluster.run(*VERIFY, watch=Watch(LISTENING, meanwhile))

    assert PASSED in well(first)
    assert PASSED in well(second[0])
    assert not any(each.changed for each in first.results)


def _the_next_run_removes_what_a_killed_one_left(cluster):
    assert cluster.run(*VERIFY, watch=Watch(LISTENING, kill)).code in KILLED
    pods = [each for each in leftovers(cluster) if each["kind"] == "Pod"]
    assert {each["spec"].get("nodeName") for each in pods} == {None, *cluster.hosts}
    assert {each["spec"]["preemptionPolicy"] for each in pods} == {"Never"}

    assert PASSED in well(cluster.run(*VERIFY))
    assert settles(lambda: is_clean(cluster))


def _check_mode_the_variable_and_plan_create_nothing(cluster):
    def namespaces_created():
        counter = '\'^apiserver_request_total.*resource="namespaces".*verb="POST"\''
        return kubectl(cluster, f"get --raw /metrics | grep {counter}")

    before = namespaces_created()

    assert "Traffic was not tested: verify ran in check mode." in well(
        cluster.run(*VERIFY, "--check")
    )
    off = cluster.run(*VERIFY, "-e", "k8n_verify_workload=false")
    assert "Traffic was not tested: k8n_verify_workload is false." in well(off)
    well(cluster.run(*PLAN))
    assert namespaces_created() == before


def _one_worker_is_tested_against_the_control_plane(cluster):
    (control_plane,) = cluster.groups()["kube_control_plane"]
    worker = next(host for host in cluster.hosts if host != control_plane)

    well(cluster.run(*VERIFY, "--limit", worker, "-e", "k8n_report_dir=reports"))

    report = json.loads((cluster.directory / "reports" / "verify.json").read_text())
    assert report["workload"]["status"] == "passed"
    (matrix,) = report["matrices"]
    assert (matrix["rows"], matrix["values"]) == ([worker, control_plane], [[None, 0], [0, None]])


def _batches_are_merged(cluster):
    given = "k8n_batch_playbook=k8n.cluster.verify k8n_batch_size=1 k8n_batches_dir=batches"
    well(cluster.run("ansible-playbook", "k8n.cluster.batches", "-e", given))

    (cluster.home / "password").write_text(PASSWORD)
    assert PASSED in well(
        cluster.run("sh", "batches/run.sh", "-b", "--become-password-file", f"{HOME}/password")
    )


def _a_cluster_wide_default_deny_is_a_warning(cluster):
    """verify only warns if a cluster-wide default-deny network policy blocks its test traffic.

    Flannel enforces no policies, so the policy is stored in a mock of Calico's CRD, and nftables drops the traffic.
    """
    name = "globalnetworkpolicies.crd.projectcalico.org"
    plural, _dot, group = name.partition(".")
    version = {
        "name": "v1",
        "served": True,
        "storage": True,
        "schema": {"openAPIV3Schema": {"type": "object"}},
    }
    spec = {
        "group": group,
        "scope": "Cluster",
        "names": {"plural": plural, "kind": "GlobalNetworkPolicy"},
        "versions": [version],
    }

    allowed = ", ".join(each["status"]["podIP"] for each in items(cluster, f"-n {NAMESPACE} pods"))

    def nft(script):
        with ThreadPoolExecutor() as pool:
            list(
                pool.map(
                    lambda host: cluster.said(host, f"sudo nft 'add table inet deny; {script}'"),
                    cluster.hosts,
                )
            )

    apply(
        cluster,
        [
            {
                "apiVersion": "apiextensions.k8s.io/v1",
                "kind": "CustomResourceDefinition",
                "metadata": {"name": name},
                "spec": spec,
            }
        ],
    )
    try:
        kubectl(cluster, f"wait --for condition=Established crd/{name}")
        apply(
            cluster,
            [
                {
                    "apiVersion": f"{group}/v1",
                    "kind": "GlobalNetworkPolicy",
                    "metadata": {"name": "deny"},
                }
            ],
        )
        nft(
            "add chain inet deny c { type filter hook forward priority -1; }; "
            f"add rule inet deny c ip daddr != {{ {allowed} }} th dport 8080 drop"
        )
        ran, findings = verify(cluster)
    finally:
        nft("delete table inet deny")
        kubectl(cluster, f"delete crd {name}")

    assert len(findings) == 1
    assert f"{plural}/deny" in well(ran)
    assert (
        json.loads((cluster.directory / "reports/verify.json").read_text())["workload"]["status"]
        == "incomplete"
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the Kubernetes probe with a fake kubectl.

test_verify_recorded.py covers the responses of a real API server.
"""

from __future__ import annotations

import calendar
import json
import stat
import time

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import (
    ask,
    kubernetes,
    static_pod,
)
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.nodes import keep as keep_node
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.nodes import nodes as nodes_of
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.pods import keep as keep_pod
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.pods import owned
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.pods import pods as pods_of

NOW = 1_796_000_000.0
# The expected fields of a node that is not cordoned and has no pressure condition.
OPEN = {
    "cordoned": False, "cordoned_since": None, "pod_ranges": ["10.233.64.0/24"], "in_flannel": False,
    "pressure": [], "os_image": "",
}  # fmt: skip
VERSION = {"major": "1", "minor": "35", "gitVersion": "v1.35.4", "platform": "linux/amd64"}


def node(name, address, ready="True", message="kubelet is posting ready status", **more):
    return {
        "metadata": {
            "name": name,
            "labels": {"kubernetes.io/hostname": name, **more.get("labels", {})},
            "annotations": {"volumes.kubernetes.io/controller-managed-attach-detach": "true"},
        },
        "spec": {"podCIDR": "10.233.64.0/24", **more.get("spec", {})},
        "status": {
            "addresses": [
                {"type": "InternalIP", "address": address},
                {"type": "Hostname", "address": name},
            ],
            "conditions": [
                {"type": "MemoryPressure", "status": "False"},
                {"type": "Ready", "status": ready, "reason": "KubeletReady", "message": message},
            ],
            "nodeInfo": {
                "kubeletVersion": "v1.35.4",
                "containerRuntimeVersion": "containerd://2.2.1",
            },
            "images": [{"names": ["registry.k8s.io/pause:3.10"], "sizeBytes": 320368}],
        },
    }


NODES = {
    "kind": "NodeList",
    "items": [
        node(
            "n1",
            "10.0.0.1",
            labels={"node-role.kubernetes.io/control-plane": ""},
            spec={
                "taints": [{"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"}]
            },
        ),
        node("n2", "10.0.0.2", "Unknown", "Kubelet stopped posting node status."),
    ],
}


def pod(name, phase="Running", containers=(), init=(), node="n1", **status):
    return {
        "metadata": {"name": name, "namespace": "kube-system"},
        "spec": {"nodeName": node} if node else {},
        "status": {
            "phase": phase,
            "containerStatuses": list(containers),
            "initContainerStatuses": list(init),
            **status,
        },
    }


def not_well(name, node, state, why="", image=""):
    return {"name": name, "node": node, "state": state, "why": why, "image": image}


READY = {"ready": True, "state": {"running": {"startedAt": "2026-11-25T03:00:00Z"}}}
NOT_READY = {"ready": False, "state": {"running": {"startedAt": "2026-11-25T03:00:00Z"}}}
CRASHING = {"ready": False, "state": {"waiting": {"reason": "CrashLoopBackOff", "message": "..."}}}
DONE = {"ready": True, "state": {"terminated": {"reason": "Completed", "exitCode": 0}}}
PODS = {
    "kind": "PodList",
    "items": [
        pod("kube-proxy-a", containers=[READY]),
        pod("calico-node-b", containers=[READY], init=[DONE]),
        pod(
            "helm-install-c",
            "Succeeded",
            containers=[{"ready": False, "state": {"terminated": {}}}],
        ),
        pod("coredns-d", containers=[CRASHING]),
        pod("coredns-e", "Pending", node=""),
        pod(
            "calico-node-f",
            "Pending",
            containers=[CRASHING],
            init=[
                {
                    "image": "calico/node:v3",
                    "ready": False,
                    "state": {"waiting": {"reason": "ImagePullBackOff"}},
                }
            ],
            node="n2",
        ),
        pod("metrics-server-g", containers=[READY, NOT_READY]),
        pod("evicted-h", "Failed", reason="Evicted"),
    ],
}


LISTS = (
    "nodes", "pods", "daemonsets", "deployments", "poddisruptionbudgets", "networkpolicies",
    "validatingwebhookconfigurations", "mutatingwebhookconfigurations",
)  # fmt: skip


@pytest.fixture
def places(tmp_path):
    """Return a factory for a fake kubectl that prints the given responses and logs its arguments."""

    def make(version="{}", nodes="{}", pods="{}", **others):
        empty = json.dumps({"metadata": {}, "items": []})
        answers = {**dict.fromkeys(LISTS, empty), "version": version, "nodes": nodes, "pods": pods}
        for name, text in {**answers, **others}.items():
            (tmp_path / name).write_text(text, encoding="utf-8")
        (tmp_path / "admin.conf").touch()
        script = tmp_path / "kubectl"
        script.write_text(
            "#!/bin/sh\n"
            f'echo "$@" "HOME=$HOME" >> {tmp_path}/asked\n'
            "for last; do :; done\n"
            "last=${last%%\\?*}\n"
            f"cat {tmp_path}/${{last##*/}}\n"
            "echo 'The connection to the server 127.0.0.1:6443 was refused' >&2\nexit 1\n",
            encoding="utf-8",
        )
        script.chmod(script.stat().st_mode | stat.S_IXUSR)
        return kubernetes.Places(str(script), str(tmp_path / "admin.conf"))

    return make


def test_cluster_state_is_read_with_kubectl_get_raw_and_no_cache_directory(places, tmp_path):
    found = kubernetes.collect(
        places(json.dumps(VERSION), json.dumps(NODES), json.dumps(PODS)), 10.0
    )

    assert found == {
        "missing": [],
        "errors": {},
        "version": "v1.35.4",
        "nodes": [
            {
                "name": "n1",
                "addresses": ["10.0.0.1"],
                "ready": "True",
                "why": "",
                "roles": ["control-plane"],
                "taints": ["node-role.kubernetes.io/control-plane:NoSchedule"],
                "version": "v1.35.4",
                **OPEN,
            },
            {
                "name": "n2",
                "addresses": ["10.0.0.2"],
                "ready": "Unknown",
                "why": "Kubelet stopped posting node status.",
                "roles": [],
                "taints": [],
                "version": "v1.35.4",
                **OPEN,
            },
        ],
        "pods": {
            "count": 8,
            "not_well": [
                not_well("coredns-d", "n1", "CrashLoopBackOff", "..."),
                not_well("coredns-e", "", "Pending"),
                not_well("calico-node-f", "n2", "ImagePullBackOff", "", "calico/node:v3"),
                not_well("metrics-server-g", "n1", "Running, not ready"),
                not_well("evicted-h", "n1", "Evicted"),
            ],
            "more": 0,
            "mirrors": [],
            "dns": {"count": 0, "ready": 0},
        },
        "workloads": [],
        "daemonsets": [],
        "dns_replicas": [],
        "budgets": {"found": [], "more": 0},
        "dns_policies": [],
        "webhooks": {"count": 0, "found": [], "more": 0},
        "last_words": None,
    }
    login = f"--kubeconfig={tmp_path}/admin.conf --server=https://127.0.0.1:6443"
    base = f"{login} --request-timeout=8s get --raw"
    apis, system = "/apis", "namespaces/kube-system"
    assert sorted((tmp_path / "asked").read_text(encoding="utf-8").splitlines()) == sorted(
        f"{base} {path} HOME="
        for path in (
            "/version",
            "/api/v1/nodes?limit=500",
            f"/api/v1/{system}/pods?limit=500",
            *(
                f"{apis}/apps/v1/{system}/{kind}?limit=500"
                for kind in ("daemonsets", "daemonsets", "deployments")
            ),
            f"{apis}/apps/v1/{system}/deployments?labelSelector=k8s-app%3Dkube-dns&limit=500",
            f"{apis}/policy/v1/poddisruptionbudgets?limit=500",
            f"{apis}/networking.k8s.io/v1/{system}/networkpolicies?limit=500",
            f"{apis}/admissionregistration.k8s.io/v1/validatingwebhookconfigurations?limit=500",
            f"{apis}/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations?limit=500",
        )
    )


def test_probe_queries_the_local_api_server(places, tmp_path):
    """The server in admin.conf cannot be used: it is always the first control plane host or the load balancer."""
    there = places(json.dumps(VERSION))
    (tmp_path / "manifests").mkdir()
    (tmp_path / "manifests" / "kube-apiserver.yaml").write_text(
        "    - kube-apiserver\n    - --advertise-address=fd00::2\n    - --secure-port=8443\n",
        encoding="utf-8",
    )

    kubernetes.collect(there, 10.0)

    asked = (tmp_path / "asked").read_text(encoding="utf-8").splitlines()
    assert asked
    assert all(" --server=https://[fd00::2]:8443 " in line for line in asked)


def test_lists_are_fetched_in_pages(places, tmp_path):
    """Paging is needed because the whole node list of a large cluster may not fit into the host's memory."""
    there = places(json.dumps(VERSION), json.dumps(NODES), json.dumps(PODS))
    first = {"metadata": {"continue": "x=&y"}, "items": NODES["items"][:1]}
    second = {"metadata": {"continue": ""}, "items": NODES["items"][1:]}
    for name, page in (("first", first), ("second", second)):
        (tmp_path / name).write_text(json.dumps(page), encoding="utf-8")
    script = tmp_path / "kubectl"
    text = script.read_text(encoding="utf-8").replace(
        "last=${last%%",
        f"case $last in */nodes*continue=x%3D%26y) cat {tmp_path}/second; exit;;\n"
        f"*/nodes*) cat {tmp_path}/first; exit;; esac\n"
        "last=${last%%",
    )
    script.write_text(text, encoding="utf-8")

    assert [node["name"] for node in kubernetes.collect(there, 10.0)["nodes"]] == ["n1", "n2"]


def test_paginated_list_that_never_ends_times_out(monkeypatch):
    clock = [0.0]
    monkeypatch.setattr(time, "monotonic", lambda: clock[0])

    def page(_argv, _timeout):
        clock[0] += 9.0
        return {"metadata": {"continue": "on"}, "items": []}

    monkeypatch.setattr(ask, "ask", page)

    with pytest.raises(ask.AskError, match="the list request did not finish within 60 s"):
        ask.ask_pages([], "/api/v1/nodes", lambda item: item, 10.0)
    assert clock[0] == 63.0


@pytest.mark.parametrize("answer", ["", "null", "error: no\n"])
def test_unresponsive_api_server_is_queried_only_once(places, tmp_path, monkeypatch, answer):
    monkeypatch.setattr(static_pod, "exit_message", lambda name: f"{name} said no")

    found = kubernetes.collect(places(answer, answer, answer), 10.0)

    assert found.pop("missing") == []
    assert found.pop("last_words") == "kube-apiserver said no"
    assert found.pop("errors") == dict.fromkeys(
        found, "The connection to the server 127.0.0.1:6443 was refused"
    )
    assert set(found.values()) == {None}
    # The probe must stop after the first request, because each further one would wait for the same timeout.
    assert len((tmp_path / "asked").read_text(encoding="utf-8").splitlines()) == 1


@pytest.mark.parametrize(
    "answer", ['{"items": [1]}', "[1]", '{"items": [{"metadata": {}}]}', '"x"']
)
def test_api_response_of_an_unexpected_format_is_reported_as_an_error(places, answer):
    version = json.dumps(VERSION)
    found = kubernetes.collect(places(version, answer, answer, networkpolicies=answer), 10.0)

    assert found["version"] == "v1.35.4"
    nothing = ("nodes", "pods", "daemonsets", "dns_policies")
    assert all(found[name] is None for name in nothing)
    assert found["errors"] == dict.fromkeys(nothing, "the response has an unexpected format")


def test_missing_kubectl_and_kubeconfig_are_reported(tmp_path):
    there = kubernetes.Places(str(tmp_path / "kubectl"), str(tmp_path / "admin.conf"))

    found = kubernetes.collect(there, 10.0)

    assert found.pop("missing") == [str(tmp_path / "kubectl"), str(tmp_path / "admin.conf")]
    assert found.pop("errors") == {}
    assert set(found.values()) == {None}


def of(kind, name, pod, deleted=False):
    """Add a controller to the pod's ownerReferences, and return the pod."""
    owner = {"apiVersion": "apps/v1", "kind": kind, "name": name, "uid": "u", "controller": True}
    pod["metadata"]["ownerReferences"] = [{**owner, "controller": False, "name": "x"}, owner]
    if deleted:
        pod["metadata"]["deletionTimestamp"] = "2026-11-25T03:00:00Z"
    return pod


def failed(name, **more):
    return pod(name, "Failed", reason="Terminated", message="Pod was terminated in response to imminent node shutdown.",
               **more)  # fmt: skip


def healthy(name, **more):
    return pod(name, containers=[READY], **more)


@pytest.mark.parametrize(
    ("pods", "not_well"),
    [
        # The Deployment has a replacement pod, in the same or a new ReplicaSet. Only the replacement's health counts.
        ([of("ReplicaSet", "coredns-1a", failed("a")), of("ReplicaSet", "coredns-1a", healthy("b"))], {}),
        ([of("ReplicaSet", "coredns-1a", failed("a")), of("ReplicaSet", "coredns-2b", healthy("b"))], {}),
        ([of("ReplicaSet", "coredns-1a", failed("a")),
          of("ReplicaSet", "coredns-1a", pod("b", containers=[CRASHING]))], {"b": "CrashLoopBackOff"}),
        # The failed pod is reported if its Deployment has no running pod left.
        ([of("ReplicaSet", "coredns-1a", failed("a")), of("ReplicaSet", "metrics-1a", healthy("b"))],
         {"a": "Terminated"}),
        ([of("ReplicaSet", "coredns-1a", failed("a")), of("ReplicaSet", "coredns-1a", pod("b", "Succeeded"))],
         {"a": "Terminated"}),
        ([of("ReplicaSet", "coredns-1a", healthy("a"), deleted=True)], {"a": "Terminating"}),
        ([of("ReplicaSet", "coredns-1a", healthy("a"), deleted=True),
          of("ReplicaSet", "coredns-1a", healthy("b"))], {}),
        # A DaemonSet needs a replacement on the same node.
        ([of("DaemonSet", "kube-proxy", failed("a")), of("DaemonSet", "kube-proxy", healthy("b"))], {}),
        ([of("DaemonSet", "kube-proxy", failed("a")), of("DaemonSet", "kube-proxy", healthy("b", node="n2"))],
         {"a": "Terminated"}),
        ([of("Job", "certs", failed("a"))], {}),
        # A failed static pod or a failed pod without a controller is always reported, because no other pod replaces it.
        ([of("Node", "n1", failed("a")), of("Node", "n1", healthy("b"))], {"a": "Terminated"}),
        ([failed("a"), healthy("b")], {"a": "Terminated"}),
        ([of("Node", "n1", pod("a", containers=[CRASHING]), deleted=True)], {}),
    ],
)  # fmt: skip
def test_failed_pod_is_ignored_if_it_was_replaced(pods, not_well):
    found = pods_of({"items": pods}, NOW)

    assert {each["name"]: each["state"] for each in found["not_well"]} == not_well


ENDED = {
    "exitCode": 1, "reason": "Error", "startedAt": "2026-11-30T00:59:00Z", "finishedAt": "2026-11-30T00:59:40Z",
}  # fmt: skip
LOOP = {
    "ready": True,
    "restartCount": 5,
    "state": {"running": {"startedAt": "2026-11-30T01:00:00Z"}},
    "lastState": {"terminated": ENDED},
}
SOON = calendar.timegm((2026, 11, 30, 1, 0, 20))


@pytest.mark.parametrize(
    ("changes", "now", "state"),
    [
        ({}, SOON, "keeps crashing, restarted 5 times"),
        # Two restarts are not reported, because a few are normal right after an installation.
        ({"restartCount": 2}, SOON, ""),
        # Not reported, because the current container has been running for long enough.
        ({}, SOON + 60, ""),
        # Not reported, because the previous container ran for a long time before it ended, for example in a reboot.
        ({"lastState": {"terminated": {**ENDED, "startedAt": "2026-11-29T00:00:00Z"}}}, SOON, ""),
        ({"lastState": {}}, SOON, ""),
    ],
)  # fmt: skip
def test_container_that_is_ready_only_between_crashes_is_reported(changes, now, state):
    found = pods_of({"items": [pod("a", containers=[{**LOOP, **changes}])]}, now)["not_well"]

    assert [(each["state"], each["why"]) for each in found] == (
        [(state, "it last exited with status 1 (Error)")] if state else []
    )


@pytest.mark.parametrize(("sandbox", "loops"), [("58:55", False), ("50:00", True), ("59:50", True)])
def test_container_restarts_caused_by_a_node_reboot_are_not_reported_as_a_crash_loop(
    sandbox, loops
):
    started = {
        "type": "PodReadyToStartContainers",
        "lastTransitionTime": f"2026-11-30T00:{sandbox}Z",
    }
    found = pods_of({"items": [pod("a", containers=[LOOP], conditions=[started])]}, SOON)
    assert bool(found["not_well"]) is loops


YOUNG, OLD = "2026-11-30T01:00:00Z", "2026-11-25T03:00:00Z"
RESTARTED = {"ready": False, "state": {"running": {"startedAt": YOUNG}}}
NEW_SANDBOX = [{"type": "PodReadyToStartContainers", "lastTransitionTime": YOUNG}]


def waiting_for(reason):
    return [{"ready": False, "state": {"waiting": {"reason": reason}}}]


@pytest.mark.parametrize(
    ("made", "is_starting"),
    [
        (pod("a", containers=[RESTARTED], startTime=OLD), True),
        (pod("a", "Pending", startTime=YOUNG), True),
        (pod("a", "Pending", waiting_for("PodInitializing"), startTime=YOUNG), True),
        (pod("a", containers=waiting_for("ContainerCreating"), startTime=OLD, conditions=NEW_SANDBOX), True),
        (pod("a", containers=waiting_for("ContainerCreating"), startTime=OLD), False),
        (pod("a", containers=waiting_for("CrashLoopBackOff"), startTime=YOUNG), False),
        (pod("a", containers=waiting_for("ErrImagePull"), startTime=YOUNG), False),
        (pod("a", containers=[{**LOOP, "ready": False}]), False),
        (pod("a", containers=[NOT_READY, {**RESTARTED, "ready": True}]), False),
        (pod("a", "Pending", node=""), False),
        (pod("a", "Pending", startTime="soon"), False),
    ],
)  # fmt: skip
def test_unready_pod_without_an_error_is_marked_as_starting_during_its_first_minute(
    made, is_starting
):
    marks = [
        pods_of({"items": [keep_pod(made)]}, now)["not_well"][0].get("starting", False)
        for now in (SOON, SOON + 60)
    ]
    assert marks == [is_starting, False]


def test_dns_pod_count_excludes_terminating_pods():
    def dns(name, ready):
        made = pod(name, containers=[READY], conditions=[{"type": "Ready", "status": ready}])
        made["metadata"]["labels"] = {"k8s-app": "kube-dns"}
        return made

    gone = dns("c", "True")
    gone["metadata"]["deletionTimestamp"] = "2026-11-25T03:00:00Z"
    found = pods_of({"items": [dns("a", "True"), dns("b", "False"), gone, healthy("d")]}, NOW)

    assert found["dns"] == {"count": 2, "ready": 1}


def test_unschedulable_pod_reports_the_schedulers_reason():
    waits = {"type": "PodScheduled", "status": "False", "message": "0/3 nodes are\navailable"}
    (found,) = pods_of({"items": [pod("a", "Pending", node="", conditions=[waits])]}, NOW)[
        "not_well"
    ]
    assert found["why"] == "0/3 nodes are available"


def test_unscheduled_daemonset_pod_is_attributed_to_its_node():
    """The pod has no nodeName yet, so its node must be read from its node affinity, which selects the node by name."""
    term = {"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["n2"]}]}
    required = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}}
    waits = of("DaemonSet", "kube-proxy", pod("kube-proxy-x", "Pending", node=""))
    waits["spec"] = {"affinity": {"nodeAffinity": required}, "containers": [{"env": "SECRET"}]}

    kept = {"items": [keep_pod(waits)]}

    assert pods_of(kept, NOW)["not_well"] == [not_well("kube-proxy-x", "n2", "Pending")]
    assert owned(kept) == {("DaemonSet", "kube-proxy", "n2")}
    assert "SECRET" not in str(kept)


def test_cordon_and_pod_cidrs_are_read_from_the_node():
    (found,) = nodes_of(
        {
            "items": [
                node(
                    "n1",
                    "10.0.0.1",
                    spec={
                        "unschedulable": True,
                        "podCIDRs": ["10.233.64.0/24", "fd00::/64"],
                        "taints": [
                            {"key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule",
                             "timeAdded": "2026-11-30T09:00:00Z"}
                        ],
                    },
                )
            ]
        }
    )  # fmt: skip
    assert found["cordoned"] is True
    assert found["cordoned_since"] == "2026-11-30T09:00:00Z"
    assert found["pod_ranges"] == ["10.233.64.0/24", "fd00::/64"]


def test_node_with_the_flannel_annotation_is_reported_as_registered_in_flannel():
    known, new = node("n1", "10.0.0.1"), node("n2", "10.0.0.2")
    known["metadata"]["annotations"] = {"flannel.alpha.coreos.com/kube-subnet-manager": "true"}
    new["metadata"]["annotations"] = {"node.alpha.kubernetes.io/ttl": "0"}
    found = nodes_of({"items": [keep_node(known), keep_node(new)]})
    assert [each["in_flannel"] for each in found] == [True, False]


def test_list_of_unhealthy_pods_is_not_truncated():
    found = pods_of({"items": [pod(f"p{n}", "Pending") for n in range(100)]}, NOW)

    assert len(found["not_well"]) == 100
    assert (found["count"], found["more"]) == (100, 0)


@pytest.mark.parametrize(
    ("nodes", "pods", "settled"),
    [
        (NODES["items"][:1], PODS["items"][:3], True),
        (NODES["items"], PODS["items"][:3], False),
        (NODES["items"][:1], PODS["items"], False),
        ([], [], False),
    ],
)
def test_wait_for_the_cluster_ends_only_if_nodes_pods_daemonsets_and_webhooks_are_healthy(
    nodes, pods, settled
):
    found = {
        "nodes": nodes_of({"items": nodes}), "pods": pods_of({"items": pods}, NOW), "daemonsets": [],
        "webhooks": {"count": 2, "found": [], "more": 0},
    }  # fmt: skip
    assert kubernetes.settled(found) is settled
    assert kubernetes.settled({**found, "pods": None}) is False
    assert kubernetes.settled({**found, "nodes": None}) is False
    assert kubernetes.settled({**found, "daemonsets": [{"name": "kube-proxy"}]}) is False
    silent = {"count": 2, "found": [{"configuration": "cert-manager-webhook"}], "more": 0}
    assert kubernetes.settled({**found, "webhooks": silent}) is False
    in_flannel = [{**each, "in_flannel": True} for each in nodes_of({"items": nodes})]
    assert kubernetes.settled({**found, "nodes": in_flannel}) is settled
    assert kubernetes.settled({**found, "nodes": [*in_flannel, *found["nodes"]]}) is False
    # If the webhooks could not be listed (None), the result is the same: the probe does not keep waiting for them.
    assert kubernetes.settled({**found, "webhooks": None}) is settled


@pytest.mark.parametrize(
    ("message", "ready_on", "is_spare"),
    [
        ("0/1 nodes are available: 1 node(s) didn't match pod anti-affinity rules. preemption: 0/1 nodes are "
         "available: 1 No preemption victims found for incoming pod.", ["n1"], True),
        ("0/1 nodes are available: 1 node(s) didn't have free ports for the requested pod ports.", ["n1"], True),
        # The pending pod is not a spare if no other replica is ready.
        ("0/1 nodes are available: 1 node(s) didn't match pod anti-affinity rules.", [], False),
        # The pending pod is not a spare if the cluster has a second node that should be able to run it.
        ("0/2 nodes are available: 1 Insufficient cpu, 1 node(s) didn't match pod anti-affinity rules.", ["n1"],
         False),
        ("0/2 nodes are available: 2 node(s) didn't have free ports for the requested pod ports.", ["n1"], False),
    ],
)  # fmt: skip
def test_pending_spare_cilium_operator_on_a_single_node_is_ignored(message, ready_on, is_spare):
    """This case is common, because Kubespray runs two Cilium operator replicas even on a single node."""
    owner = ("ReplicaSet", "cilium-operator-5f")
    conditions = [{"type": "PodScheduled", "status": "False", "message": message}]
    waits = of(*owner, pod("cilium-operator-5f-b", "Pending", node="", conditions=conditions))
    ready = [{"type": "Ready", "status": "True"}]
    runs = [
        of(*owner, healthy(f"cilium-operator-5f-{node}", node=node, conditions=ready))
        for node in ready_on
    ]

    found = pods_of({"items": [keep_pod(each) for each in [*runs, waits]]}, NOW)

    assert [each["name"] for each in found["not_well"]] == (
        [] if is_spare else ["cilium-operator-5f-b"]
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test creating and deleting verify's test pods, against a mock API server. tests/e2e uses a real one."""

from __future__ import annotations

import time

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._workload import (
    lifecycle,
    objects,
    startup,
)
from ansible_collections.k8n.cluster.plugins.module_utils._workload.api import ApiError

NAMESPACE = "k8n-verify-0123456789"
SCHEDULED = {"conditions": [{"type": "PodScheduled", "status": "True"}]}
FULL = {
    "type": "PodScheduled",
    "status": "False",
    "reason": "Unschedulable",
    "message": "1 Too many pods.",
}


def container(**state):
    return {
        **SCHEDULED,
        "containerStatuses": [{"name": "test", "containerID": "cri-o://ab", "state": state}],
    }


def pod(status, node="a"):
    return {"metadata": {"name": f"test-{node}"}, "spec": {"nodeName": node}, "status": status}


def gated(owner):
    return {"metadata": {"name": owner, "ownerReferences": [{"kind": owner}]}, "status": {}}


def event(kind, reason, message):
    involved = {"kind": kind, "name": "test-a"}
    return {
        "involvedObject": involved,
        "reason": reason,
        "message": message,
        "source": {"host": "a"},
    }


def node(name, ready="True"):
    addresses = [{"type": "InternalIP", "address": f"10.0.0.{ord(name)}"}]
    return {
        "metadata": {"name": name},
        "status": {"addresses": addresses, "conditions": [{"type": "Ready", "status": ready}]},
    }


class MockApi:
    def __init__(self, refuses=lambda path, body: None, **lists):
        running = {**container(running={}), "podIPs": [{"ip": "10.233.64.2"}]}
        self.lists = {
            "nodes": [node("a"), node("b"), node("c", "False")],
            "pods": [
                pod(running),
                pod(running, "b"),
                *map(gated, ("ReplicaSet", "StatefulSet", "Job")),
            ],
            **lists,
        }
        self.refuses, self.sent = refuses, []

    def items(self, path, _query=""):
        return self.lists.get(path.rpartition("/")[2], [])

    def request(self, method, path, body=None):
        if error := self.refuses(path, body):
            raise error
        self.sent.append((method, path, body))
        port = {"nodePort": 30001} if "NodePort" in str(body) else {}
        metadata = {"name": NAMESPACE, "uid": "1", "creationTimestamp": "2026-01-01T01:00:00Z"}
        return {"metadata": metadata, "spec": {"clusterIPs": ["10.233.0.9"], "ports": [port]}}


def create(api):
    hosts = {
        "a": {"names": ["a"], "image": "pause:1"},
        "renamed": {"names": ["renamed", "10.0.0.98"], "image": "pause:2"},
        "c": {"names": ["c"], "image": "pause:1"},
    }
    return lifecycle.create(
        api, {"namespace": NAMESPACE, "owner": "o", "lifetime": 9, "patience": 0, "hosts": hosts}
    )


def test_each_ready_node_gets_a_non_preempting_test_pod_with_that_hosts_pause_image():
    api = MockApi()

    found = create(api)

    assert [(each["node"], each["state"]) for each in found["pods"]] == [
        ("a", "running"),
        ("b", "running"),
        ("", "skipped"),
    ]
    assert [body for _method, path, body in api.sent if path.endswith("daemonsets")] == [
        objects.daemonset(0, "pause:1", ["a"], NAMESPACE),
        objects.daemonset(1, "pause:2", ["b"], NAMESPACE),
    ]
    (priority,) = (body for _method, path, body in api.sent if path.endswith("priorityclasses"))
    assert (priority["metadata"]["name"], priority["preemptionPolicy"]) == (NAMESPACE, "Never")


@pytest.mark.parametrize(
    ("message", "state"),
    [
        ('admission webhook "x" denied the request: no owner label', "rejected"),
        ('Internal error occurred: failed calling webhook "x"', "api_failed"),
        ("etcdserver: mvcc: database space exceeded", "api_failed"),
    ],
)
def test_admission_rejection_is_distinguished_from_an_api_failure(message, state):
    first = create(MockApi(lambda _path, _body: ApiError(message)))["pods"][0]

    assert (first["state"], first["reason"]) == (state, message)


@pytest.mark.parametrize(
    ("kind", "owner"),
    [("Deployment", "ReplicaSet"), ("StatefulSet", "StatefulSet"), ("Job", "Job")],
)
@pytest.mark.parametrize(
    ("error", "key"),
    [
        ('pods is forbidden: User "controller" cannot create', "fault"),
        ("pods is forbidden: exceeded quota", "note"),
    ],
)
def test_deployment_statefulset_or_job_that_creates_no_pod_is_reported(kind, owner, error, key):
    api = MockApi(events=[event(owner, "FailedCreate", error)])
    api.lists["pods"].remove(gated(owner))

    found = create(api)

    assert (
        found[key]
        == found["fault"] + found["note"]
        == f"no pod was created for a new {kind}: {error}"
    )


def test_test_pods_still_run_if_the_nodeport_service_cannot_be_created():
    found = create(
        MockApi(lambda _path, body: "NodePort" in str(body) and ApiError("exceeded quota"))
    )

    assert (found["node_port"], found["pods"][0]["state"]) == (None, "running")
    assert found["note"] == "a NodePort Service could not be created: exceeded quota"


def test_expiry_of_leftover_test_namespaces_is_based_on_the_api_server_clock():
    others = [
        objects.namespace(name, "o", lifetime)
        for name, lifetime in (("old", 3599), ("young", 3601), (NAMESPACE, 1))
    ]
    for each in others:
        each["metadata"]["creationTimestamp"] = "2026-01-01T00:00:00Z"

    found = create(MockApi(namespaces=others))["other_runs"]

    assert {each["namespace"]: each["expired"] for each in found} == {"old": True, "young": False}


def test_cleanup_deletes_only_namespaces_with_a_generated_test_name():
    api = MockApi()

    assert (
        lifecycle.delete(
            api, ["kube-system", f"{NAMESPACE}/../default", "k8n-verify-prod", NAMESPACE]
        )
        == []
    )
    assert [path for _method, path, _body in api.sent] == [
        f"/apis/apps/v1/namespaces/{NAMESPACE}/daemonsets",
        f"/api/v1/namespaces/{NAMESPACE}/services",
        f"/apis/scheduling.k8s.io/v1/priorityclasses/{NAMESPACE}",
        f"/api/v1/namespaces/{NAMESPACE}",
    ]


@pytest.mark.parametrize(
    ("status", "warning", "state", "seconds"),
    [
        (None, None, "not_created", 60),
        (
            None,
            ("DaemonSet", "FailedCreate", 'is forbidden: serviceaccount "default" not found'),
            "not_created",
            60,
        ),
        (
            None,
            ("DaemonSet", "FailedCreate", 'pods "test-" is forbidden: exceeded quota'),
            "rejected",
            5,
        ),
        (None, ("DaemonSet", "FailedCreate", "failed calling webhook"), "not_created", 20),
        (None, ("Pod", "OutOfpods", "Node didn't have enough resource: pods"), "skipped", 5),
        ({"phase": "Pending"}, None, "not_scheduled", 60),
        ({"conditions": [FULL]}, None, "skipped", 5),
        (SCHEDULED, None, "not_started", 60),
        (
            container(waiting={"reason": "ContainerCreating"}),
            ("Pod", "FailedCreatePodSandBox", "no plugin"),
            "not_started",
            20,
        ),
        (container(waiting={"reason": "ErrImagePull"}), None, "skipped", 5),
    ],
)
def test_wait_for_a_stuck_test_pod_reports_a_reason_and_ends_early_on_permanent_errors(
    monkeypatch, status, warning, state, seconds
):
    slept = []
    monkeypatch.setattr(time, "sleep", slept.append)
    monkeypatch.setattr(time, "monotonic", lambda: sum(slept))
    api = MockApi(pods=[pod(status)] if status else [], events=[event(*warning)] if warning else [])

    found = startup.wait(api, NAMESPACE, ["a"], 20)["a"]

    assert found["state"] == state
    assert found["reason"]
    assert seconds <= sum(slept) < seconds + 5

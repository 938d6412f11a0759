# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import drain


def pod(name, node, kind="ReplicaSet", owner="web-6d4b", phase="Running", volumes=()):
    owners = [{"kind": kind, "name": owner, "controller": True}] if kind else []
    return drain.keep_pod(
        {
            "metadata": {
                "namespace": "default", "name": name, "labels": {"app": name[:3]}, "ownerReferences": owners,
            },
            "spec": {"nodeName": node, "volumes": list(volumes), "containers": [{"env": "secret"}]},
            "status": {"phase": phase},
        }
    )  # fmt: skip


def volume(claim, **kind):
    return {"spec": {"claimRef": {"namespace": "default", "name": claim}, **kind}}


def budget(name, app, allowed, namespace="default"):
    return drain.keep_budget(
        {
            "metadata": {"namespace": namespace, "name": name},
            "spec": {"selector": {"matchLabels": {"app": app}}},
            "status": {"disruptionsAllowed": allowed},
        }
    )


def test_drain_forecast_lists_pods_at_risk_and_blocking_disruption_budgets():
    pods = [
        pod(
            "web-a",
            "n1",
            volumes=[{"emptyDir": {}}, {"persistentVolumeClaim": {"claimName": "far"}}],
        ),
        pod("web-b", "n2"),
        pod("one-a", "n1", owner="one-5f"),
        # Succeeded and failed pods are ignored.
        pod("job-a", "n1", "Job", "job", "Succeeded"),
        pod("one-b", "n2", owner="one-5f", phase="Failed"),
        pod("own-a", "n1", None, volumes=[{"persistentVolumeClaim": {"claimName": "kept"}}]),
        pod("net-a", "n1", "DaemonSet", "flannel"),
        pod("api-a", "n1", "Node", "n1"),
    ]
    budgets = [
        budget("web", "web", 1), budget("one", "one", 0), budget("net", "net", 0), budget("far", "one", 0, "other"),
    ]  # fmt: skip

    volumes = [
        volume("kept", hostPath={"path": "/opt"}), volume("far", nfs={}), {"spec": {"local": {}}}
    ]  # fmt: skip

    assert drain.forecast(pods, budgets, "n1", [*map(drain.keep_volume, volumes)]) == {
        "pods": 3,
        "single": ["default/one-a"],
        "together": [],
        "lost": ["default/own-a"],
        "data": ["default/web-a"],
        "bound": ["default/own-a"],
        "forbidden": ["default/one"],
        "overlapping": [],
    }
    assert "secret" not in str(pods)


@pytest.mark.parametrize(
    ("hosts", "bound"),
    [([["n1"]], True), ([["n2"]], False), ([["n1", "n2"]], False), ([["n1"], ["n2"]], False)],
    ids=["here", "elsewhere", "either", "copied"],
)
def test_pod_is_reported_as_unmovable_if_its_csi_volume_allows_only_the_drained_node(hosts, bound):
    """Kubernetes schedules a pod only on nodes that match the node affinity of its volumes."""
    terms = [
        {"matchExpressions": [{"key": "topology.topolvm.io/node", "operator": "In", "values": names}]}
        for names in hosts
    ]  # fmt: skip
    affinity = {"required": {"nodeSelectorTerms": terms}}
    kept = drain.keep_volume(volume("db", csi={"driver": "topolvm.io"}, nodeAffinity=affinity))
    own = pod("db-0", "n1", volumes=[{"persistentVolumeClaim": {"claimName": "db"}}])
    assert drain.forecast([own], [], "n1", [kept])["bound"] == (["default/db-0"] if bound else [])


def raw_pod(name="a", phase="Running", ready="True"):
    return {
        "metadata": {"namespace": "ns", "name": name},
        "spec": {"nodeName": "n1"},
        "status": {"phase": phase, "conditions": [{"type": "Ready", "status": ready}]},
    }


def exhausted(name="b", healthy=0, **spec):
    status = {"disruptionsAllowed": 0, "currentHealthy": healthy, "desiredHealthy": 1}
    return drain.keep_budget(
        {"metadata": {"namespace": "ns", "name": name}, "spec": spec, "status": status}
    )


@pytest.mark.parametrize(
    ("state", "spec", "blocks"),
    [
        ({}, {}, False),
        ({}, {"selector": {}}, True),
        ({"phase": "Pending"}, {"selector": {}}, False),
        ({"ready": "False"}, {"selector": {}}, True),
        ({"ready": "False"}, {"selector": {}, "healthy": 1}, False),
        ({"ready": "False"}, {"selector": {}, "unhealthyPodEvictionPolicy": "AlwaysAllow"}, False),
        ({}, {"selector": {}, "unhealthyPodEvictionPolicy": "AlwaysAllow"}, True),
    ],
)
def test_disruption_budget_is_reported_as_blocking_only_if_the_eviction_api_would_refuse(
    state, spec, blocks
):
    found = drain.forecast([drain.keep_pod(raw_pod(**state))], [exhausted(**spec)], "n1")
    assert found["forbidden"] == (["ns/b"] if blocks else [])


def test_pod_with_two_disruption_budgets_is_reported_even_if_both_allow_eviction():
    found = drain.forecast([pod("web-a", "n1")], [budget(name, "web", 1) for name in "xy"], "n1")
    assert found["overlapping"] == [{"pod": "default/web-a", "budgets": ["default/x", "default/y"]}]


def test_list_of_blocking_budgets_is_not_truncated():
    budgets = [exhausted(str(number), selector={}) for number in range(30)]
    assert len(drain.forecast([drain.keep_pod(raw_pod())], budgets, "n1")["forbidden"]) == 30


def test_drain_pod_selector_is_sent_to_the_api_server_as_a_label_selector(monkeypatch):
    # Mock of the API server.
    lists = {
        "/api/v1/pods": [raw_pod("a"), raw_pod("b")],
        "/api/v1/pods?labelSelector=app%21%3Ddb": [raw_pod("b")],
    }
    monkeypatch.setattr(
        drain,
        "ask_pages",
        lambda _argv, path, keep, _timeout: {"items": [*map(keep, lists.get(path, ()))]},
    )
    for selector, lost in (("app!=db", ["ns/b"]), ("", ["ns/a", "ns/b"])):
        found = drain.collect(drain.Places("kubectl", "admin.conf"), ["n1"], 1, {"n1": selector})
        assert found["nodes"]["n1"]["lost"] == lost

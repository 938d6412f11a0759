# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test waiting for the pods that a drain evicted to become ready again, against a mock Kubernetes API."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import evicted
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.ask import AskError


class Api:
    """A mock Kubernetes API with a workload `db`, which has one pod on node a and one on node b.

    `others` adds that many more workloads, each with its own node and namespace.
    """

    def __init__(self, kind="StatefulSet", others=0):
        self.kind, self.wanted, self.requests = kind, 2, 0
        self.ready = [
            ("db", "a"),
            ("db", "b"),
            *((f"app{each}", f"node{each}") for each in range(others)),
        ]

    def __call__(self, path, keep):
        self.requests += 1
        if "budgets" in path:
            budget = {"metadata": {"namespace": "db", "name": "one"}, "spec": {"selector": {}}}
            return [keep({**budget, "status": {"disruptionsAllowed": 1}})]
        selected = path.partition("%3D")[2]
        if "/pods" not in path:
            status = {"readyReplicas": sum(name == selected for name, _node in self.ready)}
            return [keep({"spec": {"replicas": self.wanted}, "status": status})]
        return [
            keep(
                {
                    "metadata": {
                        "namespace": name,
                        "ownerReferences": [{"kind": self.kind, "name": name, "controller": True}],
                    },
                    "spec": {"nodeName": node},
                    "status": {"conditions": [{"type": "Ready", "status": "True"}]},
                }
            )
            for name, node in self.ready
            if selected in ("", node)
        ]


def drained(directory, api, nodes=("a",)):
    records = evicted.Records(directory, api)
    records.record(nodes)
    api.ready.remove(("db", "a"))
    return records


@pytest.mark.parametrize("nodes", [["a"], ["a", "b"]])
@pytest.mark.parametrize("kind", ["StatefulSet", "ReplicaSet", "OperatorsOwn"])
def test_resumed_drain_still_waits_for_replacements_of_already_evicted_pods(tmp_path, kind, nodes):
    api = Api(kind)
    records = drained(tmp_path, api, nodes)
    records.record(nodes)
    assert [*records.waiting(["a"], ())] == [f"{kind} db/db (1 of 2 ready)"]
    assert [*records.waiting(["a"], ["db/db"])] == []
    api.ready.append(("db", "c"))
    assert records.wait(["a"], (), 1) == []
    assert not (tmp_path / "k8n-evicted/a").exists()


def test_drain_does_not_wait_for_a_replacement_pod_if_the_workload_was_scaled_down(tmp_path):
    api = Api()
    records, api.wanted = drained(tmp_path, api), 1
    assert [*records.waiting(["a"], ())] == []


@pytest.mark.parametrize("others", [0, 5000])
def test_number_of_api_requests_for_a_drain_is_independent_of_cluster_size(tmp_path, others):
    api = Api(others=others)
    assert [*drained(tmp_path, api).waiting(["a"], ())]
    assert api.requests == 4


def test_corrupt_state_file_of_evicted_workloads_raises_an_error_instead_of_being_overwritten(
    tmp_path,
):
    records = drained(tmp_path, Api())
    (tmp_path / "k8n-evicted/a").write_text("{")
    with pytest.raises(AskError, match="is damaged"):
        records.record(["a"])


def test_disruption_budget_that_allows_fewer_evictions_than_the_drain_needs_is_reported(tmp_path):
    api = Api(others=1)
    api.ready += [("db", "a"), ("app0", "b")]
    assert evicted.Records(tmp_path, api).record(["a", "b"]) == [
        "PodDisruptionBudget db/one on a (1 of 2 evictions allowed)"
    ]

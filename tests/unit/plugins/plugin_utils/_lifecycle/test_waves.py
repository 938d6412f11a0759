# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test which nodes may be drained at the same time (in one "wave")."""

from __future__ import annotations

import random

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import drain
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.draining import waves


@pytest.mark.parametrize("seed", range(30))
def test_each_host_is_drained_once_and_no_wave_takes_down_a_whole_workload(seed):
    chance = random.Random(seed)
    hosts = [f"n{number}" for number in range(chance.randint(4, 30))]
    workloads = {str(name): chance.choices(hosts, k=chance.randint(1, 4)) for name in range(20)}
    found = drain.spread((host, name) for name, nodes in workloads.items() for host in nodes)
    size = chance.randint(1, len(hosts))
    chosen = [
        *waves.chosen(
            hosts, [size], {host: waves.Load(host, found.get(host, {})) for host in hosts}
        )
    ]
    assert sorted(host for wave in chosen for host in wave) == sorted(hosts)
    assert max(map(len, chosen)) <= size
    assert not [
        nodes
        for nodes in map(set, workloads.values())
        for wave in chosen
        if len(nodes) > 1 and nodes <= {*wave}
    ]


def test_drain_groups_separate_replicas_and_a_host_with_unknown_pods_is_drained_alone():
    known = {"a": {"web": 2, "db": 1}, "b": {"web": 2}, "d": {"mail": 1}, "e": {}}
    known = waves.loads({host: {"spread": each} for host, each in known.items()})
    assert not waves.loads({"a": None, "b": {"spread": []}, "c": {"budgeted": [{"budget": "x"}]}})
    assert [*map("".join, waves.chosen("abcde", [2], known))] == ["ad", "be", "c"]


def test_drain_prediction_ignores_unready_replicas_and_daemon_set_pods():
    def pod(name, node, ready="True", kind="StatefulSet"):
        owner = {"kind": kind, "name": name[:-1], "controller": True}
        return drain.keep_pod(
            {
                "metadata": {"namespace": "x", "name": name, "ownerReferences": [owner]},
                "spec": {"nodeName": node},
                "status": {"conditions": [{"type": "Ready", "status": ready}]},
            }
        )

    pods = [
        pod("web0", "a"),
        pod("web1", "b"),
        pod("db0", "a"),
        pod("db1", "b", "False"),
        pod("log0", "a", kind="DaemonSet"),
    ]
    found = drain.loads({"pods": pods, "budgets": [], "volumes": [], "nodes": []}, ["a"], {})
    assert (found["a"]["spread"], drain.forecast(pods, [], "a")["together"]) == (
        {"x/StatefulSet/web": 2, "x/StatefulSet/db": 1, "x/DaemonSet/log": 1},
        ["x/db0"],
    )


REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
CLAIM = "persistentVolumeClaim"


def apart(key):
    term = {"topologyKey": key, "labelSelector": {"matchLabels": {"app": "db"}}}
    return {"affinity": {"podAntiAffinity": {REQUIRED: [term]}}}


def forecast(
    monkeypatch, nodes, on="abc", spec=(), allowed=1, pinned="", kind="StatefulSet", selector=""
):
    """Return the predicted effects of draining each node, for one workload with a disruption budget.

    `on` has one letter per replica, which names its node. `nodes` maps each node to its zone, or to "cordoned".
    `pinned` is the node label to which each replica's volume is bound.
    """
    labels = {name: {"host": name, "zone": zone} for name, zone in nodes.items()}

    def volume(number, node):
        term = {
            "matchExpressions": [
                {"key": pinned, "operator": "In", "values": [labels[node][pinned]]}
            ]
        }
        affinity = {"required": {"nodeSelectorTerms": [term]}}
        return {
            "spec": {"claimRef": {"namespace": "x", "name": str(number)}, "nodeAffinity": affinity}
        }

    metadata = {
        "namespace": "x",
        "labels": {"app": "db"},
        "ownerReferences": [{"kind": kind, "name": "db", "controller": True}],
    }
    lists = {
        "pods": [
            {
                "metadata": {**metadata, "name": f"db-{number}"},
                "spec": {
                    "nodeName": node,
                    "volumes": [{CLAIM: {"claimName": str(number)}}],
                    **dict(spec),
                },
                "status": {"conditions": [{"type": "Ready", "status": "True"}]},
            }
            for number, node in enumerate(on)
        ],
        "poddisruptionbudgets": [
            {
                "metadata": {"namespace": "x", "name": "db"},
                "spec": {"selector": {}},
                "status": {"disruptionsAllowed": allowed},
            }
        ],
        "persistentvolumes": [volume(*each) for each in enumerate(on) if pinned],
        "nodes": [
            {
                "metadata": {"name": name, "labels": labels[name]},
                "spec": {"unschedulable": zone == "cordoned"},
                "status": {},
            }
            for name, zone in nodes.items()
        ],
    }
    monkeypatch.setattr(
        drain,
        "ask_pages",
        lambda _argv, path, keep, _timeout: {
            "items": [*map(keep, lists.get(path.split("/")[-1], ()))]
        },
    )
    places = drain.Places("kubectl", "admin.conf")
    return drain.collect(places, nodes, 1, dict.fromkeys(nodes, selector))["nodes"]


THREE = {"a": "1", "b": "2", "c": "3"}
FIVE = {**THREE, "d": "4", "e": "4"}
SPREAD = {"topologySpreadConstraints": [{"whenUnsatisfiable": "DoNotSchedule"}]}


@pytest.mark.parametrize(
    ("nodes", "given", "first"),
    [
        pytest.param(THREE, {}, "ab", id="free to move"),
        pytest.param(FIVE, {"pinned": "host"}, "ad", id="local volumes"),
        pytest.param(FIVE, {"pinned": "host", "allowed": 2}, "ab", id="within the budget"),
        pytest.param(FIVE, {"pinned": "host", "allowed": 0}, "ad", id="accepted budget"),
        pytest.param(FIVE, {"pinned": "zone"}, "ad", id="zonal volumes"),
        pytest.param(
            {**THREE, "d": "1", "e": "2"}, {"pinned": "zone"}, "ab", id="spare in each zone"
        ),
        pytest.param(THREE, {"spec": apart("host")}, "a", id="no spare node"),
        pytest.param({**THREE, "d": "4"}, {"spec": apart("host")}, "ad", id="one spare node"),
        pytest.param(FIVE, {"spec": apart("host")}, "ab", id="two spare nodes"),
        pytest.param({**FIVE, "e": "cordoned"}, {"spec": apart("host")}, "ad", id="cordoned spare"),
        pytest.param(FIVE, {"spec": apart("zone")}, "ad", id="one spare zone"),
        pytest.param({**THREE, "d": "1", "e": "2"}, {"spec": apart("zone")}, "ab", id="own zone"),
        pytest.param(FIVE, {"spec": {"nodeSelector": {"gpu": "yes"}}}, "ad", id="node selector"),
        pytest.param(FIVE, {"spec": SPREAD}, "ad", id="constraint that is not evaluated"),
        pytest.param(FIVE, {"kind": "DaemonSet"}, "ad", id="DaemonSet"),
        pytest.param(FIVE, {"selector": "app=other"}, "ad", id="not evicted"),
        pytest.param({"a": "1", "b": "2"}, {"on": "aa"}, "a", id="the only spare node"),
    ],
)
def test_a_wave_exceeds_a_budget_only_if_its_pods_can_start_elsewhere(
    monkeypatch, nodes, given, first
):
    known = waves.loads(forecast(monkeypatch, nodes, **given))
    assert "".join(next(waves.chosen(nodes, [2], known))) == first


@pytest.mark.parametrize(("allowed", "forbidden"), [(1, ["x/db"]), (2, [])])
def test_pinned_pods_of_one_node_block_its_drain_if_they_exceed_the_budget(
    monkeypatch, allowed, forbidden
):
    found = forecast(monkeypatch, THREE, "aab", allowed=allowed, pinned="host")
    assert (found["a"]["forbidden"], found["b"]["forbidden"]) == (forbidden, [])

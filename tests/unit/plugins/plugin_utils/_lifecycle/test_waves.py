# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test which nodes are drained together in a wave."""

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
    chosen = [*waves.chosen(hosts, [size], {host: found.get(host, {}) for host in hosts})]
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
    found = drain.forecast(pods, [], "a")
    assert (found["spread"], found["together"]) == (
        {"x/StatefulSet/web": 2, "x/StatefulSet/db": 1},
        ["x/db0"],
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from collections import Counter

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settings import hosts_of_a_run
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.split import (
    plan,
    size_by_cpu,
    split,
)

CONTROL_PLANE = ["cp1", "cp2", "cp3"]
# Thirty hosts, assigned round-robin to three racks.
RACKS = {f"n{number}": f"rack{number % 3}" for number in range(30)}
ZONES = {**dict.fromkeys(CONTROL_PLANE, "rack0"), **RACKS}


@pytest.mark.parametrize(
    ("count", "size", "sizes"),
    [(0, 200, [0]), (1, 200, [1]), (200, 200, [200]), (201, 200, [101, 100])],
)
def test_hosts_are_split_into_batches_of_similar_size(
    count: int, size: int, sizes: list[int]
) -> None:
    hosts = [f"w{number}" for number in range(count)]

    parts = split(hosts, size)

    assert [len(part) for part in parts] == sizes
    assert sorted(name for part in parts for name in part) == sorted(hosts)


def test_control_plane_batch_comes_first_and_workers_of_each_zone_are_spread_over_batches() -> None:
    control_plane, *workers = plan(
        [*RACKS, *CONTROL_PLANE], CONTROL_PLANE, ZONES, 8, interrupts=False
    )

    assert control_plane == CONTROL_PLANE
    assert [len(each) for each in workers] == [8, 8, 7, 7]
    shares = [Counter(map(RACKS.__getitem__, each)) for each in workers]
    assert {count for each in shares for count in each.values()} == {2, 3}
    assert sorted(name for each in workers for name in each) == sorted(RACKS)


def test_disruptive_playbook_gets_one_batch_per_etcd_or_control_plane_host() -> None:
    batches = plan([*CONTROL_PLANE, *RACKS], CONTROL_PLANE, ZONES, 100, interrupts=True)

    assert batches[:3] == [["cp1"], ["cp2"], ["cp3"]]
    assert [len(each) for each in batches[3:]] == [30]


def test_no_empty_batch_is_created_if_there_are_no_workers_or_no_control_plane_hosts() -> None:
    assert plan(CONTROL_PLANE, CONTROL_PLANE, ZONES, 2, interrupts=False) == [
        ["cp1", "cp3"],
        ["cp2"],
    ]
    assert plan(["n1"], [], ZONES, 2, interrupts=True) == [["n1"]]


@pytest.mark.parametrize(("hosts", "size"), [(1, 100), (480, 100), (1000, 150), (5000, 550)])
def test_batch_size_grows_with_the_inventory(hosts: int, size: int) -> None:
    assert size_by_cpu(hosts) == size


@pytest.mark.parametrize(
    ("free", "workers", "hosts"),
    [(None, 20, 500), (24000, 20, 500), (2300, 20, 300), (2010, 20, 19), (50, 20, 1)],
)
def test_batch_size_is_limited_by_the_free_memory_of_the_control_node(
    free: int | None, workers: int, hosts: int
) -> None:
    assert hosts_of_a_run(500, free, workers) == hosts

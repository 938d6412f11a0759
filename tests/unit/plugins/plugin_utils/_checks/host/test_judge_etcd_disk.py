# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import etcd_disk
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Host,
    Skipped,
    Unknown,
)

FOUND = {
    "p50_ms": 1.5,
    "p99_ms": 4.0,
    "rounds": 3,
    "writes": 300,
    "folder": "/var/lib",
    "reason": None,
}
THRESHOLDS = dict(etcd_disk.THRESHOLDS)
MEMBER = Host("n1", frozenset({"etcd"}), thresholds=THRESHOLDS)
FIX = "Set etcd_data_dir to a faster disk, ideally a dedicated SSD."


def judged(**found):
    return list(etcd_disk.judge({**FOUND, **found}, MEMBER))


@pytest.mark.parametrize("p99", [4.0, 10.0])
def test_fsync_latency_of_up_to_10_ms_passes(p99):
    assert judged(p99_ms=p99) == []


def test_fsync_latency_above_10_ms_warns():
    assert judged(p99_ms=10.01) == [
        warn(
            "etcd_disk_slow",
            "The fsync latency of /var/lib is 10.01 ms (99th percentile; median 1.5 ms) in the best of 3 rounds with "
            "300 writes; etcd requires at most 10 ms.",
            FIX,
        )
    ]
    assert judged(p99_ms=200.0)[0]["severity"] == "warn"


def test_fsync_latency_above_200_ms_blocks():
    assert judged(p99_ms=250.5, p50_ms=90.0) == [
        block(
            "etcd_disk_slow",
            "The fsync latency of /var/lib is 250.5 ms (99th percentile; median 90 ms) in the best of 3 rounds with "
            "300 writes; etcd requires at most 10 ms, and would keep losing its leader.",
            FIX,
        )
    ]


def test_raising_etcd_fsync_p99_ms_suppresses_the_slow_disk_warning():
    host = Host("n1", frozenset({"etcd"}), thresholds={"etcd_fsync_p99_ms": 50.0})

    assert list(etcd_disk.judge({**FOUND, "p99_ms": 40.0}, host)) == []
    assert etcd_disk.wants(host) == {"fsync_enough_ms": 50.0}


def test_raising_etcd_fsync_block_times_turns_a_blocking_slow_disk_into_a_warning():
    host = Host(
        "n1", frozenset({"etcd"}), thresholds={**THRESHOLDS, "etcd_fsync_block_times": 30.0}
    )

    (problem,) = etcd_disk.judge({**FOUND, "p99_ms": 250.5}, host)

    assert isinstance(problem, dict)
    assert problem["severity"] == "warn"


def test_etcd_disk_check_is_unknown_if_unmeasured_and_skipped_on_hosts_without_etcd():
    assert judged(p99_ms=None, reason="/var/lib has too little free disk space") == [
        Unknown(
            "etcd_disk_slow", "The disk was not measured: /var/lib has too little free disk space."
        )
    ]
    assert list(
        etcd_disk.judge(FOUND, Host("n1", frozenset({"kube_node"}), thresholds=THRESHOLDS))
    ) == [Skipped("etcd_disk_slow", "The host is not an etcd member.")]


def test_disk_of_an_existing_member_is_skipped():
    [found] = judged(p99_ms=None, reason=etcd_disk.IN_USE)
    assert isinstance(found, Skipped)

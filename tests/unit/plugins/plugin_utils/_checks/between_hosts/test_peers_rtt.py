# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import rtt
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Skipped, Unknown

# etcd's timing settings. They are strings, because Kubespray defines them so and kubespray_settings does not convert
# them.
SETTINGS = {"etcd": {"heartbeat_ms": "250", "election_ms": "5000"}}
MEMBERS = ["a", "b", "c"]


def judge(*arguments: Any) -> list[Any]:
    return list(rtt.judge(*arguments))


def full(milliseconds):
    return {
        source: {target: milliseconds for target in MEMBERS if target != source}
        for source in MEMBERS
    }


def test_latency_matrix_holds_the_median_round_trip_of_each_host_pair_in_milliseconds():
    assert rtt.matrix({("a", "b"): (0.001, 0.0021234, 0.9), ("b", "a"): (0.004,)}) == {
        "a": {"b": 2.123},
        "b": {"a": 4.0},
    }


@pytest.mark.parametrize("milliseconds", [0.2, 40.0, 250.0])
def test_round_trip_up_to_the_heartbeat_interval_passes(milliseconds):
    assert judge(MEMBERS, full(milliseconds), SETTINGS) == []


def test_etcd_heartbeat_interval_shorter_than_the_round_trip_time_warns():
    found = full(20.0)
    found["b"]["c"] = 301.2

    (problem,) = judge(MEMBERS, found, SETTINGS)

    assert problem == {
        "id": "etcd_rtt_high",
        "severity": "warn",
        "message": "A round trip from the etcd member b to c takes 301 ms, but etcd's heartbeat is 250 ms and its "
        "election timeout is 5000 ms (expected: a heartbeat of at least one round trip, an election "
        "timeout of at least 10 round trips).",
        "fix": "Set etcd_heartbeat_interval: 350 and etcd_election_timeout: 5000 for all hosts, for example in "
        "group_vars/all.",
    }


def test_fix_suggests_a_longer_etcd_election_timeout_if_it_is_below_ten_round_trips():
    settings = {"etcd": {"heartbeat_ms": 250, "election_ms": 1000}}

    (problem,) = judge(MEMBERS, full(120.0), settings)

    assert problem["fix"].startswith(
        "Set etcd_heartbeat_interval: 250 and etcd_election_timeout: 2500 for all hosts"
    )


@pytest.mark.parametrize(
    ("worst", "heartbeat", "election", "fix"),
    [
        # A heartbeat of one round trip and an election timeout of ten round trips are enough.
        (100.0, 100, 1000, None),
        (100.1, 100, 5000, (150, 5000)),
        (100.1, 250, 1000, (250, 2500)),
        # The suggested election timeout is at least ten heartbeats, and both values are multiples of 50 ms.
        (201.0, 100, 1000, (250, 2500)),
        (250.1, 250, 2500, (300, 3000)),
        (5000.0, 100, 1000, (5000, 50000)),
    ],
)
def test_etcd_timing_is_suggested_in_50_ms_steps_only_once_latency_exceeds_the_limits(
    worst, heartbeat, election, fix
):
    settings = {"etcd": {"heartbeat_ms": heartbeat, "election_ms": election}}

    problems = judge(MEMBERS, full(worst), settings)

    said = "Set etcd_heartbeat_interval: {} and etcd_election_timeout: {}"
    fixes = [problem["fix"].partition(" for all hosts")[0] for problem in problems]
    assert fixes == ([said.format(*fix)] if fix else [])


def test_fix_suggests_other_etcd_hosts_if_even_the_maximum_election_timeout_is_too_short():
    (problem,) = judge(MEMBERS, full(5001.0), SETTINGS)

    assert problem["fix"] == (
        "Choose etcd members with lower latency between them: even the maximum election timeout, 50000 ms, is too "
        "short."
    )


def test_etcd_latency_check_is_unknown_if_some_member_pairs_were_not_measured():
    found = full(1.0)
    del found["c"], found["a"]["c"]

    assert judge(MEMBERS, found, SETTINGS) == [
        Unknown(
            "etcd_rtt_high", "Of 6 paths between etcd members, latency could be measured on only 3."
        )
    ]
    assert len(judge(MEMBERS, {}, SETTINGS)) == 1


def test_etcd_latency_check_is_skipped_for_a_single_member():
    assert list(rtt.judge(["a"], {}, SETTINGS)) == [
        Skipped("etcd_rtt_high", "There are fewer than two etcd members.")
    ]


@pytest.mark.parametrize(
    "settings",
    [
        {},
        {"etcd": None},
        {"etcd": {"heartbeat_ms": "fast", "election_ms": 5000}},
        {"etcd": {"heartbeat_ms": 250}},
    ],
)
def test_check_is_skipped_if_etcd_timing_is_unknown(settings):
    assert judge(MEMBERS, full(1.0), settings) == [
        Skipped("etcd_rtt_high", "The etcd heartbeat interval and election timeout are unknown.")
    ]

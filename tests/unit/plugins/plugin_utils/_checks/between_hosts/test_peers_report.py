# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import report
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts.answers import (
    Greeting,
    Mtu,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts.measure import (
    Exchange,
    Measured,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts.plan import (
    Peer,
    Port,
)

ETCD = Port(2380, "tcp", "etcd", "etcd", "etcd peers")
SETTINGS = {"etcd": {"heartbeat_ms": "250", "election_ms": "5000"}}


def measured(lost=None):
    """Return a measurement of three healthy etcd members a, b and c.

    `lost` maps a host to "before" if it was lost at the start, or to True if it was lost midway.
    """
    found = Measured(
        {name: Peer(name, frozenset({"etcd"}), None, None, None, ()) for name in "abc"}, [ETCD]
    )
    lost = lost or {}
    alive = [name for name in "abc" if lost.get(name, True) is True]
    for number, name in enumerate(alive, 1):
        found.addresses[name] = f"10.1.1.{number}"
        found.greetings[name] = Greeting(None, None, False)
        found.listening[name] = {ETCD: "listening"}
        found.clocks[name] = [Exchange(100.0, 100.002, 100.0015)]
    for source in alive:
        if lost.get(source) is True:
            continue
        for target in alive:
            if target != source:
                found.results[source, target] = {ETCD: "open"}
                found.round_trips[source, target] = (0.001, 0.002, 0.003)
                found.mtus[source, target] = Mtu(1500, 1500)
    found.lost = dict.fromkeys(lost, "the connection to the host was lost")
    return found


def judged(found, without=None, settings=None):
    members = [*"abc", *(without or {})]
    return report.report(
        found,
        without or {},
        members,
        3,
        SETTINGS if settings is None else settings,
        report.THRESHOLDS,
    )


HEALTHY = {
    "problems": [],
    "passed": ["clock_offset", "port_blocked", "mtu_path"],
    "unknown": [],
    "skipped": [],
}


def test_report_of_healthy_hosts_passes_all_checks_and_includes_clock_latency_and_port_data():
    assert judged(measured()) == {
        "hosts": dict.fromkeys("abc", HEALTHY),
        "cluster": {"problems": [], "passed": ["etcd_rtt_high"], "unknown": [], "skipped": []},
        "clock": {name: {"offset_s": 0.0005, "error_s": 0.001} for name in "abc"},
        "rtt_ms": {"a": {"b": 2.0, "c": 2.0}, "b": {"a": 2.0, "c": 2.0}, "c": {"a": 2.0, "b": 2.0}},
        "ports": {
            "pairs": {
                one: {other: {"tried": 1, "open": 1} for other in "abc" if other != one}
                for one in "abc"
            },
            "tried": 6,
            "open": 6,
            "blocked": [],
        },
        "sample": {"hubs": 3, "workers": 0, "neighbours": 3, "pairs": 6, "possible_pairs": 6},
    }


def test_network_checks_are_unknown_for_a_host_on_which_the_test_agent_did_not_run():
    found = judged(measured({"c": "before"}), {"d": "its connection type is local"})

    for name, reason in (
        ("c", "the connection to the host was lost"),
        ("d", "its connection type is local"),
    ):
        said = f"The network between this host and the others was not tested: {reason}."
        assert found["hosts"][name] == {
            "problems": [],
            "passed": [],
            "unknown": [
                {"id": check, "reason": said}
                for check in ("clock_offset", "port_blocked", "mtu_path")
            ],
            "skipped": [],
        }
    assert found["hosts"]["a"] == HEALTHY


@pytest.mark.parametrize(
    ("lost", "without", "counts"),
    [({"c": "before"}, {}, "6 paths between etcd members, latency could be measured on only 2"),
     ({}, {"d": "its connection type is local"}, "12 paths between etcd members, latency could be measured on only 6")],
)  # fmt: skip
def test_etcd_latency_check_is_unknown_if_the_test_agent_did_not_run_on_one_member(
    lost, without, counts
):
    cluster = judged(measured(lost), without)["cluster"]

    assert cluster["passed"] == []
    assert cluster["unknown"] == [{"id": "etcd_rtt_high", "reason": f"Of {counts}."}]


def test_checks_completed_before_a_host_disconnects_still_pass_and_the_rest_are_unknown():
    found = judged(measured({"c": True}))["hosts"]["c"]

    assert found["passed"] == ["clock_offset", "port_blocked"]
    assert [each["id"] for each in found["unknown"]] == ["mtu_path"]


def test_report_truncates_the_list_of_blocked_ports_but_not_the_totals(monkeypatch):
    monkeypatch.setattr(report, "_MOST_BLOCKED", 1)
    found = measured()
    found.results["a", "b"] = {ETCD: "timeout"}
    found.results["c", "b"] = {ETCD: "timeout"}

    said = judged(found)["ports"]

    assert said.pop("pairs")["a"] == {"b": {"tried": 1, "open": 0}, "c": {"tried": 1, "open": 1}}
    assert said == {
        "tried": 6,
        "open": 4,
        "blocked": [{"from": "a", "to": "b", "port": 2380, "protocol": "tcp", "result": "timeout"}],
    }


def test_etcd_latency_check_is_skipped_in_the_report_if_kubespray_settings_are_empty():
    found = judged(measured(), settings={})

    assert found["cluster"]["skipped"][0]["id"] == "etcd_rtt_high"
    json.dumps(found)


def test_failure_message_lists_blocking_findings_by_host_and_omits_warnings():
    found = measured()
    found.results["a", "b"] = {ETCD: "refused"}
    found.clocks["c"] = [Exchange(100.0, 100.002, 103.0)]

    text = report.blocking(judged(found))

    assert text.startswith(
        "b: TCP 2380 (etcd peers) on this host (10.1.1.2) cannot be reached from a: connection refused"
    )
    assert " Fix: Allow 2380/tcp from 10.1.1.1 to 10.1.1.2 in" in text
    assert "clock" not in text
    assert report.blocking(judged(measured())) == ""


def test_thresholds_are_parsed_and_merged_with_defaults():
    assert report.thresholds({"clock_offset_seconds": "2", "etcd_fsync_p99_ms": "other"}) == (
        {"clock_offset_seconds": 2.0, "clock_offset_block_seconds": 60.0},
        [],
    )


@pytest.mark.parametrize(
    ("value", "shown"),
    [
        *((value, repr(value)) for value in (0, -1, "soon", "nan", [1])),
        (None, "nothing"),
        (1 << 2000, hex(1 << 2000)[:60] + "..."),
    ],
)
def test_invalid_thresholds_are_rejected(value, shown):
    assert report.thresholds({"clock_offset_seconds": value})[1] == [
        f"thresholds.clock_offset_seconds is {shown}; it must be a number above 0"
    ]

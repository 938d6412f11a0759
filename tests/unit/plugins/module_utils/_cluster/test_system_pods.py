# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lasting errors in pod logs, from real log files, and the wait for an etcd member that is starting."""

from __future__ import annotations

import time
from functools import partial

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import probe, system_pods
from ansible_collections.k8n.cluster.plugins.module_utils._evidence import logs


@pytest.mark.parametrize(
    ("ages", "is_lasting"),
    [
        ([300, 240, 180, 120, 60, 0], True),
        ([100, 80, 60, 40, 20, 0], False),
        ([400, 350, 300, 250, 200, 150, 100], False),
        ([3000, 2990, 2980, 20, 10, 0], False),
    ],
)
def test_only_an_error_of_every_recent_minute_lasts(monkeypatch, tmp_path, ages, is_lasting):
    path, now = tmp_path / "kube-system_controllers_0/main/0.log", time.time()
    path.parent.mkdir(parents=True)
    stamps = (time.strftime("%FT%T.0Z", time.gmtime(now - age)) for age in ages)
    path.write_text(
        "".join(f"{each} stderr F E0101 00:00:00.0 1 a.go:1] denied\n" for each in stamps)
    )
    monkeypatch.setattr(
        logs, "of_system_pods", partial(logs.of_system_pods, pattern_of_files=str(path))
    )
    assert system_pods.lasting_errors() == [{"pod": "controllers", "line": "denied"}] * is_lasting


HEALTHY = {
    "configured": True,
    "service": "active",
    "status": {"leader": "a"},
    "health": [{"error": None}],
    "errors": {},
}


def mock_etcd(monkeypatch, age, *answers):
    queue = iter(answers)
    monkeypatch.setattr(probe.etcd, "collect", lambda *_given: next(queue, answers[-1]))
    monkeypatch.setattr(probe.processes, "commands", lambda *_given: [(1, "etcd")])
    monkeypatch.setattr(probe.processes, "seconds", lambda *_given: age)
    monkeypatch.setattr(probe, "_PAUSE_SECONDS", 0.01)


@pytest.mark.parametrize(
    ("age", "service", "waits"),
    [(5, "activating", True), (900, "active", False), (5, "failed", False)],
)
def test_probe_waits_only_for_a_member_that_is_starting(monkeypatch, age, service, waits):
    mock_etcd(monkeypatch, age, {**HEALTHY, "service": service, "status": None}, HEALTHY)
    found = probe._etcd(None, 1, 0)
    assert (bool(found["status"]), "has_just_started" in found) == (waits, waits)


@pytest.mark.parametrize(
    "failed",
    [
        {**HEALTHY, "health": [{"error": "context deadline exceeded"}]},
        {**HEALTHY, "status": None, "health": None, "errors": {"status": "timed out"}},
    ],
)
def test_after_a_change_only_a_lasting_error_of_etcd_counts(monkeypatch, failed):
    mock_etcd(monkeypatch, 900, failed, HEALTHY)
    assert probe._etcd(None, 1, 120) == HEALTHY
    mock_etcd(monkeypatch, 900, failed)
    assert probe._etcd(None, 1, 0.1) == failed

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test detecting that kubeadm's upgrade health check Job completed after its timeout. The API is a mock."""

from __future__ import annotations

import time

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import health_check


@pytest.mark.parametrize(
    ("jobs", "expected"),
    [
        ({60: 17}, True),
        ({60: 3}, False),
        ({60: None}, False),
        ({}, False),
        ({900: 17}, False),
        ({120: 17, 30: None}, False),
    ],
    ids=["late", "in time", "never", "rejected", "old", "an earlier one was late"],
)
def test_upgrade_health_check_failure_is_transient_only_if_the_latest_job_completed_late(
    monkeypatch, jobs, expected
):
    monkeypatch.setattr(health_check, "_WAIT_SECONDS", 60 if expected else 0.05)
    monkeypatch.setattr(health_check, "_POLL_SECONDS", 0.01)
    now = int(time.time())

    def listed(path, keep):
        found = []
        for age, took in jobs.items():
            name = {"name": f"upgrade-health-check-{now - age}123"}
            if took and "events" in path:
                stamp = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(now - age + took))
                found.append({"involvedObject": name, "metadata": {"creationTimestamp": stamp}})
            elif not took and "events" not in path:
                found.append({"metadata": name})
        return [*map(keep, found)]

    assert health_check.was_late(listed) is expected


def test_wait_ends_after_scheduler_and_controller_manager_renew_their_leader_leases(monkeypatch):
    monkeypatch.setattr(health_check, "_POLL_SECONDS", 0)
    answers = ["", "111", "121", "", "131", "241", "unread"]

    def listed(_path, keep):
        if not (times := answers.pop(0)):
            raise health_check.AskError("connection refused")
        names = ("kube-controller-manager", "kube-scheduler", "another")
        return [
            keep({"metadata": {"name": name}, "spec": {"renewTime": at}})
            for name, at in zip(names, times)
        ]

    health_check.wait_for_leaders(listed, 60)
    assert answers == ["unread"]

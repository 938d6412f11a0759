# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host import clock


@pytest.mark.parametrize(
    ("folder", "services", "found"),
    [
        ("sys/fs/cgroup/system.slice", ["chrony.service", "cron.service"], ["chrony"]),
        (
            "sys/fs/cgroup/systemd/system.slice",
            ["systemd-timesyncd.service"],
            ["systemd-timesyncd"],
        ),
        ("sys/fs/cgroup/system.slice", ["chronyd-restricted.service"], []),
        ("sys", [], []),
    ],
)
def test_running_time_sync_services_are_detected_from_their_cgroups(
    tmp_path, monkeypatch, folder, services, found
):
    monkeypatch.setattr(clock, "_status", lambda: 0x2001)
    for name in services:
        (tmp_path / folder / name).mkdir(parents=True)

    assert clock.collect({}, tmp_path) == {"synchronised": True, "services": found}


# Real adjtimex status values from Debian 12: 0x2001 with chrony running, and 0x2041 without a time service.
@pytest.mark.parametrize(
    ("status", "synchronised"), [(0x2001, True), (0x2041, False), (None, None)]
)
def test_clock_synchronisation_is_read_from_the_adjtimex_status(
    tmp_path, monkeypatch, status, synchronised
):
    monkeypatch.setattr(clock, "_status", lambda: status)

    assert clock.collect({}, tmp_path)["synchronised"] is synchronised


def test_clock_is_reported_as_synchronised_if_the_timesyncd_flag_file_exists(tmp_path, monkeypatch):
    monkeypatch.setattr(clock, "_status", lambda: 0x2041)
    (tmp_path / "run/systemd/timesync").mkdir(parents=True)
    (tmp_path / "run/systemd/timesync/synchronized").touch()

    assert clock.collect({}, tmp_path)["synchronised"] is True


def test_clock_synchronisation_is_unknown_in_a_container(tmp_path, monkeypatch):
    monkeypatch.setattr(clock, "_status", lambda: 0x2041)
    (tmp_path / ".dockerenv").touch()

    assert clock.collect({}, tmp_path)["synchronised"] is None


def test_adjtimex_status_is_readable_without_root():
    status = clock._status()

    # The status is a set of flags, of which the highest is STA_CLK, 0x8000.
    assert status is not None
    assert 0 <= status <= 0xFFFF

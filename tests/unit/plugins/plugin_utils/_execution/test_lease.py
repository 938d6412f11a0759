# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the shell scripts that take, renew and release the cluster lock on a host, with a simulated clock."""

from __future__ import annotations

import os
import subprocess
import time

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.lock import lease

OWN, OTHER = lease.Lease("a" * 12, "me"), lease.Lease("b" * 12, "o'brien@$(false) then; do;")


class Clock:
    now = 0

    def monotonic(self):
        return self.now

    def sleep(self, _seconds):
        self.now += 50


@pytest.fixture(autouse=True)
def clock(monkeypatch):
    monkeypatch.setattr(lease, "time", Clock())
    return lease.time


def shell(command):
    return subprocess.run(["sh", "-c", command], capture_output=True, text=True, check=True).stdout


@pytest.fixture
def host(tmp_path):
    return lease.Host(shell, str(tmp_path))


def holders(host):
    return [each.holder for each in host.leases()]


@pytest.mark.parametrize(("age", "waited"), [(0, 150), (-9999, 150), (130, 0)])
def test_the_lease_of_a_dead_run_expires(host, tmp_path, clock, age, waited):
    host.write(OTHER)
    os.utime(tmp_path / f"k8n-lock.{OTHER.id}", (time.time() - age,) * 2)
    lease.acquire(host, OWN, (), print)
    assert (holders(host), clock.now) == (["me"], waited)


def test_acquiring_the_lock_fails_if_another_run_writes_its_lease_just_after_the_check(
    host, tmp_path
):
    def overtaken(command):
        if "mktemp" in command:
            host.write(OTHER)
        return shell(command)

    with pytest.raises(lease.HeldError):
        lease.acquire(
            lease.Host(overtaken, str(tmp_path)),
            OWN,
            ["c" * 12],
            lambda other: host.write(other._replace(renewals=1)),
        )
    assert holders(host) == [OTHER.holder]


@pytest.mark.parametrize("broken", [OTHER.id, "all"])
def test_forcibly_breaking_a_lease_acquires_the_lock_without_waiting(host, broken):
    host.write(OTHER)
    lease.acquire(host, OWN, [broken], pytest.fail)
    assert holders(host) == ["me"]


def test_fifo_with_a_lock_file_name_is_ignored_and_a_symlink_is_not_followed(host, tmp_path):
    os.mkfifo(tmp_path / f"k8n-lock.{OTHER.id}")
    (tmp_path / "kept").write_text("text")
    (tmp_path / f"k8n-lock.{OWN.id}").symlink_to("kept")
    lease.acquire(host, OWN, (), pytest.fail)
    assert (holders(host), (tmp_path / "kept").read_text()) == (["me"], "text")

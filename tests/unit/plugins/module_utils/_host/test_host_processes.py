# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import subprocess
import time
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host import processes

PROC = Path("/proc")
UNITS = frozenset({"kubelet.service", "etcd.service"})


def write(path, text=""):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding="utf-8")


@pytest.mark.parametrize(
    ("cgroup", "unit"),
    [
        ("0::/system.slice/etcd.service\n", "etcd.service"),
        ("0::/system.slice/k3s.service/init.scope\n", "k3s.service"),
        ("13:hugetlb:/\n9:name=systemd:/libpod_parent/libpod-06ec/system.slice/ssh.service\n", "ssh.service"),
        ("0::/kubepods.slice/kubepods-pod1.slice/cri-containerd-4f.scope\n", "cri-containerd-4f.scope"),
        ("0::/user.slice/user-0.slice/session-2.scope\n", "session-2.scope"),
        ("0::/\n", None),
        ("", None),
    ],
)  # fmt: skip
def test_systemd_unit_is_read_from_the_cgroup(tmp_path, cgroup, unit):
    write(tmp_path / "7/comm", "some (name)\n")
    write(tmp_path / "7/cgroup", cgroup)

    assert processes.process(7, tmp_path) == processes.Process(7, "some (name)", unit)


def test_name_and_age_lookups_return_none_for_an_exited_process(tmp_path):
    assert processes.process(7, tmp_path) is None
    assert processes.seconds(7, tmp_path) is None


def test_command_lines_are_found_by_process_name(tmp_path):
    write(tmp_path / "7/comm", "unattended-upgr\n")
    write(tmp_path / "7/cmdline", "python3\0/usr/bin/unattended-upgrade\0")
    write(tmp_path / "8/comm", "sh\n")
    write(tmp_path / "stat", "no process")

    assert list(processes.commands("unattended-upgr", tmp_path)) == [
        (7, "python3 /usr/bin/unattended-upgrade ")
    ]
    assert list(processes.commands("sh", tmp_path / "nowhere")) == []


def test_process_age_is_the_number_of_seconds_since_it_started():
    before = time.monotonic()
    with subprocess.Popen(["sleep", "60"]) as started:
        try:
            time.sleep(1.2)
            found = processes.seconds(started.pid, PROC)
            assert found is not None
            # Allow a second of tolerance, because the age is in whole seconds and the kernel's clock is coarse.
            assert 1 <= found <= time.monotonic() - before + 1
        finally:
            started.kill()


def test_proc_stat_parser_accepts_parentheses_in_names_and_rejects_short_lines(tmp_path):
    write(tmp_path / "uptime", "1000.50 3000.00\n")
    ticks = os.sysconf("SC_CLK_TCK")
    write(tmp_path / "7/stat", f"7 (a) b (c) S {' '.join(['0'] * 18)} {900 * ticks} 0\n")
    write(tmp_path / "8/stat", "8 (x) S 1\n")

    assert processes.seconds(7, tmp_path) == 100
    assert processes.seconds(8, tmp_path) is None


@pytest.mark.parametrize(
    ("of_systemd", "folder"),
    [
        ("0::/init.scope\n", "sys/fs/cgroup/system.slice"),
        ("2:cpu:/\n1:name=systemd:/init.scope\n0::/init.scope\n", "sys/fs/cgroup/systemd/system.slice"),
        ("0::/lxc/n1/init.scope\n", "sys/fs/cgroup/lxc/n1/system.slice"),
        ("1:name=systemd:/podman/n1/init.scope\n", "sys/fs/cgroup/systemd/podman/n1/system.slice"),
    ],
)  # fmt: skip
def test_running_units_are_found_in_every_cgroup_layout(tmp_path, of_systemd, folder):
    write(tmp_path / "proc/1/cgroup", of_systemd)
    (tmp_path / folder / "etcd.service").mkdir(parents=True)
    (tmp_path / folder / "ssh.service").mkdir()
    # This unit belongs to the systemd of a container on this host, so it must not be listed.
    (tmp_path / "sys/fs/cgroup/other/system.slice/kubelet.service").mkdir(parents=True)

    assert processes.running(UNITS, tmp_path) == ["etcd.service"]


def test_running_units_are_unknown_without_systemd(tmp_path):
    write(tmp_path / "proc/1/cgroup", "0::/\n")
    (tmp_path / "sys/fs/cgroup/system.slice").mkdir(parents=True)

    assert processes.running(UNITS, tmp_path) is None

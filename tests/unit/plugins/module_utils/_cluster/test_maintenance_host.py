# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the host side of rolling maintenance. The package managers and kubectl are mocks."""

from __future__ import annotations

import os

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import maintenance, node_drain

KERNEL = f"boot/vmlinuz-{os.uname().release}"
ATTEMPT = {"grace_period": 5, "timeout": "9s", "retries": 1, "delay": 0, "disable_eviction": False}


@pytest.mark.parametrize(
    ("name", "booted", "expected"),
    [
        ("run/reboot-required", 0, True),
        ("etc/kernel/postinst.d/unattended-upgrades", 0, False),
        (KERNEL, 0, True),
        (KERNEL, 2**40, False),
        ("boot/vmlinuz-other", 2**40, None),
    ],
)
def test_required_reboot_is_detected_on_debian(tmp_path, name, booted, expected):
    for each in (name, "etc/debian_version", "proc/stat"):
        (tmp_path / each).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / each).write_text(f"btime {booted}\n")
    assert maintenance.reboot_required(tmp_path) is expected


@pytest.mark.parametrize(
    ("status", "printed", "expected"),
    [
        (0, "", False),
        (1, "Reboot is required to", True),
        (102, "", True),
        (1, "", None),
        (127, "", None),
    ],
)
def test_reboot_requirement_follows_the_package_manager_and_is_unknown_if_it_fails(
    tmp_path, monkeypatch, status, printed, expected
):
    monkeypatch.setattr(
        maintenance, "run_read_only", lambda *_given: {"rc": status, "stdout": printed}
    )
    assert maintenance.reboot_required(tmp_path) is expected


def test_list_of_packages_without_a_hold_omits_held_and_removed_packages(monkeypatch):
    listed = "containerd.io:amd64\t\tinstall\ndocker-ce\thold\ndocker.io\tdeinstall"
    monkeypatch.setattr(maintenance, "output", lambda *_given: listed)
    assert maintenance._unheld() == ["containerd.io"]


def test_drain_falls_back_to_disable_eviction_after_all_retries_fail():
    calls = []

    def kubectl(argv):
        calls.append(argv[-1])
        return int(argv[-1] == "--pod-selector=a=b"), "", "blocked\nblocked"

    assert node_drain.drain(kubectl, "n", "a=b", [ATTEMPT, {**ATTEMPT, "disable_eviction": True}])
    assert calls[1:] == ["--pod-selector=a=b", "--pod-selector=a=b", "--disable-eviction"]
    with pytest.raises(node_drain.KubectlError, match=r"kubectl drain n failed: blocked$"):
        node_drain.drain(kubectl, "n", "a=b", [ATTEMPT])


def test_uncordon_is_retried_until_kubectl_confirms_it(monkeypatch):
    monkeypatch.setattr(node_drain, "_DELAY_SECONDS", 0)
    answers = [
        (1, "", "refused"),
        (0, "", "error: unable to uncordon node"),
        (0, "node/n already uncordoned", ""),
    ]
    assert node_drain.uncordon(lambda _argv: answers.pop(0), "n") is False
    assert not answers


APT = "Reading package lists...\nInst libc6 [2.41-1] (2.41-2 Debian)\nInst containerd.io [1] (2)\nConf libc6 (2.41-2)\n"
DNF = "\nkernel.x86_64    5.14.0-2.el9    baseos\nglibc.i686  2.34-1.el9  baseos\nObsoleting Packages\n"


@pytest.mark.parametrize(
    ("manager", "status", "printed", "expected"),
    [
        ("apt", 0, APT, ["libc6"]),
        ("apt", 100, "", None),
        ("dnf", 100, DNF, ["glibc", "kernel"]),
        ("dnf", 0, "", []),
        ("dnf", 1, "", None),
        ("zypper", 0, "", None),
    ],
)
def test_pending_packages_omit_the_runtime_and_are_unknown_if_the_query_fails(
    monkeypatch, manager, status, printed, expected
):
    monkeypatch.setattr(
        maintenance, "run_read_only", lambda *_given: {"rc": status, "stdout": printed}
    )
    assert maintenance.pending_packages(manager) == expected

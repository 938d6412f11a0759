# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Collect the operating system facts that rolling maintenance needs."""

from __future__ import annotations

import os
import re
import shutil
from pathlib import Path
from typing import Any

from .._commands import run_read_only
from .._host.files import line, text
from .ask import BARE, AskError, output

# Packages whose versions Kubespray manages.
RUNTIME_PACKAGES = (
    "containerd", "containerd.io", "cri-dockerd", "cri-o", "docker-ce", "docker-ce-cli", "docker.io", "kubeadm",
    "kubelet",
)  # fmt: skip
# The files of the Debian packages that create /run/reboot-required. If neither exists, the absence of that marker
# proves nothing.
_NOTIFIERS = (
    "usr/share/update-notifier/notify-reboot-required",
    "etc/kernel/postinst.d/unattended-upgrades",
)
# Each command, with the exit status and output that mean a reboot is required. The output is needed because dnf also
# exits with 1 on errors.
_REBOOT_QUERIES = (
    (["dnf", "needs-restarting", "-r"], 1, "Reboot is required"),
    (["zypper", "needs-rebooting"], 102, ""),
)
_UPDATE_QUERIES = {
    "apt": (["apt-get", "--simulate", "dist-upgrade"], r"^Inst (\S{1,100}) "),
    "dnf": (["dnf", "--quiet", "--cacheonly", "check-update"], r"^(\S{1,100})\.\w+\s+\d"),
}
_TIMEOUT_SECONDS = 30.0


def collect(root: Path = Path("/")) -> dict[str, Any]:
    """The result of maintenance_probe. Raises OSError and AskError."""
    manager = "dnf" if shutil.which("dnf") else "apt" if shutil.which("apt-get") else ""
    # The start time of PID 1. If the host is a container, a restart changes this time but not the kernel's boot ID, so
    # both are needed to detect a reboot.
    started = (root / "proc/1/stat").read_bytes().rpartition(b")")[2].split()[19].decode()
    found = identity(root)
    return {
        **found,
        "boot": f"{found['boot_id']} {started}",
        "reboot_required": reboot_required(root),
        "package_manager": manager,
        "unheld": _unheld() if manager == "apt" else [],
    }


def identity(root: Path = Path("/")) -> dict[str, str]:
    """Return the kernel's boot ID and this process's PID namespace. Both are empty without /proc."""
    try:
        namespace = os.readlink(root / "proc/self/ns/pid")
    except OSError:
        namespace = ""
    boot_id = line(root / "proc/sys/kernel/random/boot_id") or ""
    return {"boot_id": boot_id, "pid_namespace": namespace}


def reboot_required(root: Path) -> bool | None:
    """Return whether the host needs a reboot, or None if the operating system does not report it."""
    if (root / "run/reboot-required").exists():
        return True
    if (root / "etc/debian_version").exists():
        return False if any((root / each).exists() for each in _NOTIFIERS) else _new_kernel(root)
    for argv, status, words in _REBOOT_QUERIES:
        done = run_read_only({"kind": "command", "argv": [*BARE, *argv]}, _TIMEOUT_SECONDS)
        if done["rc"] == 0:
            return False
        if done["rc"] == status and words in done["stdout"]:
            return True
    return None


def _new_kernel(root: Path) -> bool | None:
    """Return whether a kernel was installed since boot, or None if unknown.

    This uses the ctime of the kernel images, because dpkg sets their mtime to the build time.
    """
    booted = re.search(r"^btime (\d+)", text(root / "proc/stat") or "", re.MULTILINE)
    images = {each.name: each.lstat().st_ctime for each in root.glob("boot/vmlinuz-*")}
    if not booted or f"vmlinuz-{os.uname().release}" not in images:
        return None
    return max(images.values()) > int(booted[1])


def pending_packages(manager: str) -> list[str] | None:
    """Return the packages that an update would install, by the host's present package lists. None if unknown."""
    if manager not in _UPDATE_QUERIES:
        return None
    argv, pattern = _UPDATE_QUERIES[manager]
    done = run_read_only({"kind": "command", "argv": [*BARE, *argv]}, _TIMEOUT_SECONDS, 2**22)
    # dnf exits with 100 if there are updates.
    if done["rc"] not in ((0, 100) if manager == "dnf" else (0,)):
        return None
    return sorted({*re.findall(pattern, done["stdout"], re.MULTILINE)} - {*RUNTIME_PACKAGES})


def _unheld() -> list[str]:
    argv = ["dpkg", "--get-selections", *RUNTIME_PACKAGES]
    listed = output(argv, _TIMEOUT_SECONDS, "dpkg --get-selections", AskError)
    return re.findall(r"^([^\s:]+)\S*\s+install$", listed, re.MULTILINE)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Inspect the host's processes and their systemd units."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Iterator, NamedTuple

from .files import text

# Matches the service or scope in a cgroup path, skipping the slices above it. A container's processes are in a scope.
_UNIT = re.compile(r"[^/]+\.(?:service|scope)(?=/|$)")
# Matches the cgroup of systemd (PID 1), and captures the path above init.scope. That path is empty, except in a
# container that runs its own systemd.
_SYSTEMD = re.compile(r"^(?:0:|\d+:name=systemd):/(.*?)/?init\.scope$", re.MULTILINE)
# The systemd hierarchy for cgroup v2, v1 and hybrid mode.
_TREES = ("sys/fs/cgroup", "sys/fs/cgroup/systemd", "sys/fs/cgroup/unified")
_MAX_PROCESSES = 20000
# systemd's maximum length of a unit name.
_MAX_UNIT = 255


class Process(NamedTuple):
    """A process. `name` is the kernel's comm (at most 15 characters). `unit` is its systemd unit, or None."""

    pid: int
    name: str
    unit: str | None


def process(pid: int, proc: Path) -> Process | None:
    """Return the process with this PID, or None if it has exited."""
    name = text(proc / str(pid) / "comm", 64)
    return None if name is None else Process(pid, name.rstrip("\n"), _unit(proc / str(pid)))


def commands(name: str, proc: Path) -> Iterator[tuple[int, str]]:
    """The pid and the command line of every process with this name."""
    for pid in pids(proc):
        if (text(proc / str(pid) / "comm", 64) or "").rstrip("\n") == name:
            yield pid, (text(proc / str(pid) / "cmdline", 4096) or "").replace("\0", " ")


def seconds(pid: int, proc: Path) -> int | None:
    """Return a process's age in seconds, or None if unknown."""
    try:
        # The process name is in parentheses, and may itself contain spaces and parentheses.
        fields = (text(proc / str(pid) / "stat", 4096) or "").rpartition(")")[2].split()
        up = float((text(proc / "uptime", 64) or "").split()[0])
        return max(0, round(up - int(fields[19]) / os.sysconf("SC_CLK_TCK")))
    except (ValueError, IndexError):
        return None


def pids(proc: Path) -> list[int]:
    """Return the PIDs of all processes, capped at _MAX_PROCESSES to bound the time."""
    try:
        return [int(name) for name in os.listdir(str(proc)) if name.isdigit()][:_MAX_PROCESSES]
    except OSError:
        return []


def running(units: frozenset[str], root: Path) -> list[str] | None:
    """Return which of `units` are running, or None if the host has no systemd."""
    tops = set(_SYSTEMD.findall(text(root / "proc/1/cgroup", 65536) or ""))
    slices = [root / tree / top / "system.slice" for tree in _TREES for top in tops]
    if not any(folder.is_dir() for folder in slices):
        return None
    # A unit is running if its cgroup directory exists, because systemd removes it when the unit stops.
    return sorted(unit for unit in units if any((folder / unit).is_dir() for folder in slices))


def _unit(folder: Path) -> str | None:
    """Return the outermost unit in a process's cgroup path, so that a service's child cgroups map to the service."""
    for line in (text(folder / "cgroup", 4096) or "").splitlines():
        found = _UNIT.search(line)
        if found:
            return found.group()[:_MAX_UNIT]
    return None

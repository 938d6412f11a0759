# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Identify a run of the workload test, so that a later run can delete the namespace of one that was killed."""

from __future__ import annotations

import hashlib
import os
import socket
from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._host.files import text


def _machine() -> str:
    """Return an id for this boot and PID namespace. Two runs can compare PIDs only if their ids are equal."""
    boot = text("/proc/sys/kernel/random/boot_id")
    pids = os.path.realpath("/proc/self/ns/pid").rpartition("/")[2]
    return hashlib.sha256(f"{socket.gethostname()} {boot} {pids}".encode()).hexdigest()[:16]


def owner(pid: int) -> str:
    """Return the value that marks a test namespace as owned by the ansible-playbook process with this PID."""
    return f"{_machine()}/{pid}"


def abandoned(runs: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the namespaces of runs that have expired, or whose process on this control node no longer exists."""
    return [run["namespace"] for run in runs if run["expired"] or _is_dead(run["owner"])]


def _is_dead(annotation: str) -> bool:
    machine, _slash, pid = annotation.partition("/")
    if machine != _machine() or not pid.isdecimal():
        return False
    try:
        os.kill(int(pid), 0)
    except (OSError, OverflowError) as exc:
        return isinstance(exc, ProcessLookupError)
    return False

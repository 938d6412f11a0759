# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The control node's CPUs, memory and open-file limits."""

from __future__ import annotations

import os
import re
import resource
from pathlib import Path


def cores() -> int:
    """Return the number of CPUs."""
    return os.cpu_count() or 1


def memory_mb() -> int:
    """Return the total memory in MiB."""
    return os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") // 2**20


def available_mb(meminfo: Path = Path("/proc/meminfo")) -> int | None:
    """Return the memory available without swapping, in MiB, or None if the system does not report it."""
    try:
        match = re.search(r"^MemAvailable:\s+(\d+) kB$", meminfo.read_text(), re.MULTILINE)
    except (OSError, ValueError):
        return None
    return int(match[1]) // 1024 if match else None


def open_files() -> tuple[int | None, int | None]:
    """Return the soft and hard limits on open files, with None for unlimited."""
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    soft, hard = (None if limit == resource.RLIM_INFINITY else limit for limit in limits)
    return soft, hard

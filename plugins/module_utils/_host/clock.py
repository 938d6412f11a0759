# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check whether this host's clock is synchronized."""

from __future__ import annotations

import sys
from pathlib import Path
from typing import Any, Mapping

from .container import container
from .files import names

# The cgroups of system services, for cgroup v2 and v1.
_SLICES = ("sys/fs/cgroup/system.slice", "sys/fs/cgroup/systemd/system.slice")
_SERVICES = ("chrony", "chronyd", "ntp", "ntpd", "ntpsec", "openntpd", "systemd-timesyncd")
# systemd-timesyncd creates this file once it has synchronized the clock after boot.
_TIMESYNCD = "run/systemd/timesync/synchronized"
# The kernel's status flag for an unsynchronized clock.
_STA_UNSYNC = 0x40
# Enough for struct timex, in which status comes after a 32-bit number and four longs.
_TIMEX_BYTES = 512


def collect(_wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, Any]:
    """Return "synchronised" (None if unknown) and "services", the time services that are running."""
    running = {name for folder in _SLICES for name in names(root / folder)}
    return {
        "synchronised": _synchronised(root),
        "services": [name for name in _SERVICES if f"{name}.service" in running],
    }


def _synchronised(root: Path) -> bool | None:
    if (root / _TIMESYNCD).exists():
        return True
    # In a container, report the state as unknown: the kernel's clock belongs to the machine that runs the container.
    status = None if container(root) else _status()
    return None if status is None else not status & _STA_UNSYNC


def _status() -> int | None:
    """Return the kernel's clock status from adjtimex, which needs no privileges."""
    # Imported here because it is slow to load.
    import ctypes

    try:
        library = ctypes.CDLL(None, use_errno=True)
        buffer = ctypes.create_string_buffer(_TIMEX_BYTES)
        if library.adjtimex(buffer) < 0:
            return None
    except (OSError, AttributeError):
        return None
    # In struct timex, `status` follows five fields of the size of a long: modes (padded), offset, freq, maxerror and
    # esterror.
    start = 5 * ctypes.sizeof(ctypes.c_long)
    return int.from_bytes(buffer.raw[start : start + 4], sys.byteorder)

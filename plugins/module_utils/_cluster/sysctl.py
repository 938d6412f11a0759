# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Compare a sysctl file with the running kernel.

They can differ because Ansible's sysctl task writes its line to the file even if the kernel rejects the value.
"""

from __future__ import annotations

import os
from typing import Any

from .._host.files import text
from .._host.sysctl import parts, settings

_MAX_VALUE = 100


def collect(path: str, proc: str = "/proc/sys") -> dict[str, Any] | None:
    """Return the settings in the file that differ from the kernel's, or None if the file cannot be read.

    "running" is None if the kernel has no such setting.
    """
    content = text(path)
    if content is None:
        return None
    written = settings(content)
    differ = []
    for key, value in written.items():
        place = os.path.join(proc, key)
        found = text(place, _MAX_VALUE)
        running = None if found is None else " ".join(found.split())
        # Skip write-only settings, such as net.ipv4.route.flush, which exist but cannot be read.
        if running is None and os.path.exists(place):
            continue
        if running is None or parts(running) != parts(value):
            differ.append({"key": key, "written": value[:_MAX_VALUE], "running": running})
    return {"path": path, "count": len(written), "differ": differ}

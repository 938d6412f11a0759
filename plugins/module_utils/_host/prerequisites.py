# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Whether the interfaces and files that the inventory names exist, and the version of glibc."""

from __future__ import annotations

import os
import socket
from pathlib import Path
from typing import Any, Mapping


def collect(wants: Mapping[str, Any]) -> dict[str, Any]:
    """interfaces and files map each wanted name to whether it exists, None if that cannot be seen."""
    return {
        "interfaces": {name: _is_interface(name) for name in wants.get("required_interfaces", ())},
        "files": {name: _exists(name) for name in wants.get("required_files", ())},
        "glibc": _glibc(),
    }


def _is_interface(name: str) -> bool:
    try:
        return bool(socket.if_nametoindex(name))
    except (OSError, ValueError):
        return False


def _exists(name: str) -> bool | None:
    try:
        return Path(name).exists()
    except OSError:
        return None


def _glibc() -> str | None:
    try:
        return os.confstr("CS_GNU_LIBC_VERSION")
    except (OSError, ValueError):
        return None

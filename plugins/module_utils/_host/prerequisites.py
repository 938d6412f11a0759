# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the interfaces and files named in the inventory exist, and collect glibc, CPU and dnf details."""

from __future__ import annotations

import os
import re
import shutil
import socket
from pathlib import Path
from typing import Any, Mapping

from .files import text
from .processes import running

_X86_64_V2 = {"cx16", "lahf_lm", "pni", "popcnt", "sse4_1", "sse4_2", "ssse3"}
_HEAD_BYTES = 16384
_ROOT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


def collect(wants: Mapping[str, Any]) -> dict[str, Any]:
    """Return whether the required interfaces and files exist, and details of glibc, ping, resolved, CPU and dnf.

    "interfaces" and "files" map each name to whether it exists, or to None if unknown.
    """
    return {
        "interfaces": {name: _is_interface(name) for name in wants.get("required_interfaces", ())},
        "files": {name: _exists(name) for name in wants.get("required_files", ())},
        "glibc": _glibc(),
        "ping": bool(shutil.which("ping") or shutil.which("ping", path=_ROOT_PATH)),
        "resolved": bool(running(frozenset({"systemd-resolved.service"}), Path("/"))),
        "cpu_lacks": cpu_lacks(text("/proc/cpuinfo", _HEAD_BYTES) or ""),
        "dnf_python": dnf_python(shutil.which("dnf")),
    }


def cpu_lacks(cpuinfo: str) -> list[str]:
    """Return the x86-64-v2 features that the CPU lacks. Empty on other architectures, which have no flags line."""
    flags = re.search(r"^flags\s*:(.*)\n", cpuinfo, re.MULTILINE)
    return sorted(_X86_64_V2.difference(flags[1].split())) if flags else []


def dnf_python(dnf: str | None) -> str:
    """Return the Python version under which Ansible's dnf module respawns, or "" if dnf is not a Python script."""
    interpreter = re.match(r"#! *(/\S+)", (dnf and text(dnf, _HEAD_BYTES)) or "")
    version = (
        re.search(r"python(\d\.\d+)", os.path.realpath(interpreter[1])) if interpreter else None
    )
    return version[1] if version else ""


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

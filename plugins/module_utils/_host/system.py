# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Collect the host's operating system, hardware and init system."""

from __future__ import annotations

import locale
import os
import re
from pathlib import Path
from typing import Any, Mapping

from . import mounts
from .files import assignments, line, text

_MEGABYTE_IN_KB = 1024
_MEMORY = re.compile(r"^(\w+):\s+(\d+) kB$", re.MULTILINE)
# The UTF-8 locales that Ansible looks for on a host, in order of preference.
_UTF8 = ("C.UTF-8", "en_US.UTF-8")
_LOCALE_FILES = ("etc/default/locale", "etc/locale.conf")
# The variables that set the locale, in order of precedence.
_LOCALE_VARIABLES = ("LC_ALL", "LANG")
_MOST_NAME = 100


def collect(_wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, Any]:
    """Return the system facts. Unreadable values are None. `root` is the file system root.

    "memory_mb" has total and available MiB. "swap" has name, size_mb and used_mb of each active device. "cgroup" is
    version 1 or 2. "init" is the name of PID 1, and "systemd" is true if systemd booted the host. "nologin" is the
    message that blocks logins during boot or shutdown.
    """
    machine = os.uname()
    memory = _memory(text(root / "proc/meminfo") or "")
    return {
        "os": os_release(text(root / "etc/os-release") or text(root / "usr/lib/os-release") or ""),
        "machine": machine.machine,
        "kernel": machine.release,
        "init": line(root / "proc/1/comm"),
        "systemd": (root / "run/systemd/system").is_dir(),
        "nologin": line(root / "run/nologin"),
        "cgroup": _cgroup(text(root / "proc/self/mountinfo") or ""),
        "cpus": os.cpu_count(),
        "memory_mb": {
            "total": memory.get("MemTotal"),
            "available": memory.get("MemAvailable"),
        },
        "swap": _swap(text(root / "proc/swaps")),
        "locale": {"utf8": next(filter(_can_set, _UTF8), None), **_default_locale(root)},
    }


def os_release(content: str) -> dict[str, Any]:
    """Parse the ID, name and version of the operating system from the content of /etc/os-release."""
    values = assignments(content)
    keys = {"id": "ID", "name": "NAME", "version": "VERSION_ID"}
    return {name: values[key][:_MOST_NAME] if key in values else None for name, key in keys.items()}


def _memory(content: str) -> dict[str, int]:
    return {name: int(number) // _MEGABYTE_IN_KB for name, number in _MEMORY.findall(content)}


def _swap(content: str | None) -> list[dict[str, Any]] | None:
    # Without the header line, the swap state is unknown, which differs from having no swap.
    if content is None or not content.startswith("Filename"):
        return None
    found = []
    for each in content.splitlines()[1:]:
        words = each.split()
        if len(words) > 3 and words[2].isdigit() and words[3].isdigit():
            size, used = (int(word) // _MEGABYTE_IN_KB for word in words[2:4])
            found.append({"name": words[0][:_MOST_NAME], "size_mb": size, "used_mb": used})
    return found[:10]


def _cgroup(content: str) -> int | None:
    mount = mounts.of_path(mounts.parse(content), "/sys/fs/cgroup")
    if mount is None or mount.point != "/sys/fs/cgroup":
        return None
    return 2 if mount.kind == "cgroup2" else 1


def _default_locale(root: Path) -> dict[str, Any]:
    """Return the default locale's name, whether it is installed, and the file and variable that set it."""
    for path in _LOCALE_FILES:
        values = assignments(text(root / path) or "")
        for variable in _LOCALE_VARIABLES:
            if name := values.get(variable, "")[:_MOST_NAME]:
                return {
                    "default": name,
                    "default_exists": _can_set(name),
                    "default_in": [path, variable],
                }
    return {"default": None, "default_exists": None, "default_in": None}


def _can_set(name: str) -> bool:
    try:
        locale.setlocale(locale.LC_CTYPE, name)
    except (locale.Error, ValueError):
        return False
    locale.setlocale(locale.LC_CTYPE, "C")
    return True

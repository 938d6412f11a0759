# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read the sysctl file that Kubespray reloads, and the sysctl.d files that can override it at boot."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Any, Mapping

from .files import merged, text

_MAX_KEYS, _MAX_TEXT = 20, 200
_OPTIONAL = re.compile(r"^[ \t]*-.*", re.MULTILINE)


def collect(wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, Any]:
    """Return the sysctl file's "unknown" keys, its "written" values, and "later" overrides.

    "unknown" lists the file's keys that the kernel lacks, or is None if the file is unreadable. "written" has the
    file's values for the requested keys. "later" has their last values in files that are applied after it.
    """
    path = root / str(wants.get("sysctl_file") or "etc/sysctl.d/99-sysctl.conf").lstrip("/")
    keys = wants.get("sysctl_keys") or ()
    content = text(path) if os.path.exists(path) else ""
    written = settings(content or "")
    unknown = [
        dotted(key)[:_MAX_TEXT]
        for key in settings(_OPTIONAL.sub("", content or ""))
        if not os.path.exists(root / "proc/sys" / key)
    ]
    later = {
        dotted(key): {"file": f"/{file}", "value": value[:_MAX_TEXT]}
        for file in _after(path, root)
        for key, value in settings(text(root / file) or "").items()
        if dotted(key) in keys
    }
    return {
        "unknown": None if content is None else unknown[:_MAX_KEYS],
        "written": {
            key: written[dotted(key)][:_MAX_TEXT] for key in keys if dotted(key) in written
        },
        "later": later,
    }


def _after(path: Path, root: Path) -> list[str]:
    """Return the sysctl.d files that are applied after `path`.

    `path` can be a symlink, such as 99-sysctl.conf to /etc/sysctl.conf, or the target of one.
    """
    files, target = merged(root, "sysctl.d"), os.path.realpath(path)
    own = [name for name, file in files.items() if os.path.realpath(root / file) == target]
    position = max(own, default=path.name if path.parent.name == "sysctl.d" else "")
    return [file for name, file in files.items() if name > position]


def settings(content: str) -> dict[str, str]:
    """Parse a sysctl file into the last value of each key, omitting glob patterns and exclusion lines.

    Keys are returned as paths below /proc/sys, such as net/ipv4/ip_forward.
    """
    found = {}
    for line in content.splitlines():
        key, equals, value = line.strip().partition("=")
        # Strip a leading "-", which only tells sysctl to ignore a failure to set the key.
        key = key.strip().lstrip("-")
        if not equals or not key or key[0] in "#;" or "*" in key or ".." in key:
            continue
        found[_path(key)] = value.strip()
    return found


def _path(key: str) -> str:
    """Convert a sysctl key to a path below /proc/sys.

    Per sysctl.d(5), whichever of "." and "/" comes first is the separator, and the other one is literal:
    net.ipv4.conf.eth0/1.forwarding becomes net/ipv4/conf/eth0.1/forwarding.
    """
    first = next((char for char in key if char in "./"), "/")
    return key.strip("/") if first == "/" else dotted(key)


def dotted(key: str) -> str:
    """Convert between a path below /proc/sys and a dotted sysctl key, in either direction."""
    return key.translate(str.maketrans("./", "/."))


def parts(value: str) -> list[str]:
    """Split a value for comparison. Comma lists are sorted, as the kernel does for ip_local_reserved_ports."""
    return sorted(value.split(",")) if "," in value else value.split()

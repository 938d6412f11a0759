# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Copy Kubespray's sample group_vars as comments. A copied default would outrank the user's own line."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path

from .._inventory import deployed
from . import proxy_mode

_HEADER = b"# Kubespray's sample, commented out: its defaults apply. To change one, copy it into your own file.\n"


def adapted(sample: Mapping[str, bytes], directory: Path) -> dict[str, bytes]:
    """Return the content for each file of the sample.

    A deployed cluster keeps the copies that are in effect. Without them, lines that they override would change it.
    """
    is_deployed = (directory / deployed.FILE).exists()
    found = {}
    for name, content in sample.items():
        path = directory / name
        current = path.read_bytes() if is_deployed and path.is_file() else _HEADER
        found[name] = _commented(content) if _HEADER in current else _in_effect(content, current)
    return found


def _commented(content: bytes) -> bytes:
    body = re.sub(rb"(?m)^(?![ \t]*(?:#|$))", b"# ", re.sub(rb"(?m)^---\s*\n", b"", content))
    return b"---\n" + _HEADER + body


def _in_effect(content: bytes, current: bytes) -> bytes:
    """Return the sample as it is, except for the mode of kube-proxy if the present copy leaves that open."""
    line = f"{proxy_mode.MODE}:".encode()
    if note := re.search(rb"(?m)^# k8n\.cluster\.up chooses the mode.*\n", current):
        return content.replace(b"\n" + line, b"\n" + note[0] + b"# " + line)
    return content

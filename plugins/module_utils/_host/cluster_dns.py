# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read the resolv.conf files that the kubelet may use, and query the inventory's DNS servers."""

from __future__ import annotations

from pathlib import Path
from typing import Any, Mapping

from . import names
from .files import text

_MAX_SERVERS = 16


def collect(wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, Any]:
    """Return "files" (the servers in each existing file, None if unreadable) and "servers" (see names.py)."""
    files: dict[str, list[str] | None] = {}
    for name in wants.get("resolv_confs", ()):
        path = root / name.lstrip("/")
        try:
            if not path.exists():
                continue
        except OSError:
            content = None
        else:
            content = text(path)
        files[name] = None if content is None else names.name_servers(content)[:_MAX_SERVERS]
    return {"files": files, "servers": names.ask(list(wants.get("dns_servers", ())))}

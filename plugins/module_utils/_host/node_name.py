# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Ask the DNS servers for the node's name, as a pod would. /etc/hosts does not count."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any, Mapping

from .._dns_query import ask
from . import names
from .files import text

_SECONDS = 1.0
_MAX_SERVERS, _MAX_DOMAINS = 2, 6


def collect(wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, Any]:
    """Return "is_known", which is None if no server has answered, or if no name is given."""
    if not (name := wants.get("node_name")):
        return {"is_known": None}
    configured = (
        text(root / "run/systemd/resolve/resolv.conf") or text(root / "etc/resolv.conf") or ""
    )
    domains = " ".join(re.findall(r"(?m)^(?:search|domain)\s(.*)", configured)).split()
    # Kubespray adds the cluster's domains, which no outside server knows.
    domains = [each for each in domains if each.isascii() and not re.search(r"(^|\.)svc\.", each)]
    asked = [name, *(f"{name}.{each}" for each in domains[:_MAX_DOMAINS])]
    servers = wants.get("node_name_servers") or names.name_servers(configured)
    is_known = None
    for server in (
        each["address"] for each in names.ask(servers[:_MAX_SERVERS]) if not each["error"]
    ):
        errors = {ask(server, each, _SECONDS) for each in asked}
        if None in errors:
            return {"is_known": True}
        if not any("no answer" in str(each) for each in errors):
            is_known = False
    return {"is_known": is_known}

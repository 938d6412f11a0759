# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the DNS servers that the kubelet configures for pods resolve cluster names."""

from __future__ import annotations

import ipaddress
import re
from typing import Any

from .._dns_query import ask
from .._host.files import text

_MAX_SERVERS = 3
_DOMAIN = re.compile(r"^clusterDomain:\s*[\"']?([A-Za-z0-9.-]{1,200})[\"']?\s*$", re.MULTILINE)
_SERVERS = re.compile(r"^clusterDNS:[ \t]*\n((?:[ \t]*-[ \t]*\S+[ \t]*\n)+)", re.MULTILINE)


def collect(kubelet_config: str, timeout: float) -> dict[str, Any] | None:
    """Query each DNS server and return its error (None on success). Return None without a kubelet config.

    `timeout` is in seconds, for each of two attempts.
    """
    config = text(kubelet_config)
    if config is None:
        return None
    name = f"kubernetes.default.svc.{domain(config)}"
    answers = [
        {"server": server, "error": ask(server, name, timeout)} for server in servers(config)
    ]
    return {"name": name, "answers": answers}


def domain(config: str) -> str:
    """The cluster's domain in a kubelet's configuration."""
    found = _DOMAIN.search(config)
    return found.group(1).strip(".") if found else "cluster.local"


def servers(config: str) -> list[str]:
    """The addresses under clusterDNS in a kubelet's configuration, as Kubespray and kubeadm write it."""
    found = _SERVERS.search(config)
    words = [line.strip(" \t-\"'") for line in found.group(1).splitlines()] if found else []
    return [word for word in words if _is_address(word)][:_MAX_SERVERS]


def _is_address(word: str) -> bool:
    try:
        ipaddress.ip_address(word)
    except ValueError:
        return False
    return True

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""no_proxy as Go programs read it: container runtimes, nerdctl, Helm.

Unlike Python, Go accepts CIDRs and *.domain, never proxies loopback, and does not match .domain against domain itself.
"""

from __future__ import annotations

import ipaddress
import re
from urllib.parse import urlsplit

_WITH_PORT = re.compile(r"(\[.+\]|[^:]+):(\d+)")


def bypassed(url: str, no_proxy: str) -> bool:
    """Whether a Go program connects to this URL directly."""
    parts = urlsplit(url)
    host, port = parts.hostname or "", parts.port or (443 if parts.scheme == "https" else 80)
    return is_loopback(host) or any(
        _matches(entry.strip().lower(), host, port) for entry in no_proxy.split(",")
    )


def is_loopback(host: str) -> bool:
    return host == "localhost" or in_network(host, "127.0.0.0/8") or in_network(host, "::1")


def is_address(host: str) -> bool:
    return in_network(host, host)


def in_network(host: str, network: str) -> bool:
    """Return whether the IP address `host` is in `network`. False if either is not an address or a CIDR."""
    try:
        return ipaddress.ip_address(host) in ipaddress.ip_network(network, strict=False)
    except ValueError:
        return False


def _matches(entry: str, host: str, port: int) -> bool:
    if entry == "*":
        return True
    if with_port := _WITH_PORT.fullmatch(entry):
        entry = with_port[1].strip("[]") if int(with_port[2]) == port else ""
    if not entry or is_address(host):
        return in_network(host, entry)
    if entry.startswith((".", "*.")):
        return host.endswith(entry.lstrip("*"))
    return f".{host}".endswith(f".{entry}")

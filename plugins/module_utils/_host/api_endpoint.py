# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Whether this host can resolve and connect to the load balancer of the API servers."""

from __future__ import annotations

import errno
import re
import socket
from pathlib import Path
from typing import Any, Mapping, Sequence

from .files import text
from .processes import commands

# The connection timeout. It exceeds the kernel's 3 s ARP timeout, so that an unused address ("no route to host") can be
# distinguished from dropped packets.
_CONNECT_SECONDS = 5.0
# A short timeout for optional responses. A correctly configured server may never send one, so the probe often waits
# this long.
_BRIEF_SECONDS = 0.5
_MAX_ADDRESSES = 3


def collect(wants: Mapping[str, Any]) -> dict[str, Any]:
    """Try to connect to the API endpoint.

    "state" is unresolved, open, http, refused, timeout, absent or unreachable, or None if no connection was tried.
    "error" is the reason. "virtual" is true if the endpoint is kube-vip's address.

    The state absent means that a route exists but no machine has the address. In that case "keepalived" is true if this
    host may bring the address up.
    """
    wanted = wants.get("api_endpoint")
    found: dict[str, Any] = {"state": None, "error": None, "virtual": False}
    if not wanted:
        return found
    try:
        resolved = socket.getaddrinfo(wanted["host"], wanted["port"], type=socket.SOCK_STREAM)
    except (OSError, UnicodeError) as exc:
        return {**found, "state": "unresolved", "error": getattr(exc, "strerror", "invalid name")}
    addresses = list(dict.fromkeys(str(each[4][0]) for each in resolved))
    if wanted["virtual_ip"] in (wanted["host"], *addresses):
        if wanted["first"]:
            found.update(_connect(wanted["virtual_ip"], wanted["port"], _BRIEF_SECONDS))
        return {**found, "virtual": True}
    for address in addresses[:_MAX_ADDRESSES]:
        result = _connect(address, wanted["port"], _CONNECT_SECONDS)
        if found["state"] is None or result["state"] not in ("absent", "unreachable"):
            found.update(result)
        if result["error"] is None:
            break
    if found["state"] == "absent":
        found["keepalived"] = keepalived_manages(addresses)
    return found


def keepalived_manages(addresses: Sequence[str], root: Path = Path("/")) -> bool:
    """Return whether keepalived on this host may bring up one of these addresses as a virtual IP.

    That is assumed if keepalived runs or is a static pod, unless its configuration shows otherwise.
    """
    if not (
        any(commands("keepalived", root / "proc"))
        or text(root / "etc/kubernetes/manifests/keepalived.yaml")
    ):
        return False
    config = text(root / "etc/keepalived/keepalived.conf")
    if config is None:
        return True
    words = re.findall(r"[\w.:]+", re.sub("[#!].*", "", config).lower())
    return any(word in addresses or word.startswith("include") for word in words)


def _connect(address: str, port: int, seconds: float) -> dict[str, Any]:
    try:
        with socket.create_connection((address, port), seconds) as connection:
            return {"state": "http" if _is_plain_http(connection) else "open", "error": None}
    except (ConnectionRefusedError, ConnectionResetError) as exc:
        return {"state": "refused", "error": exc.strerror}
    except socket.timeout:
        return {"state": "timeout", "error": f"no answer in {seconds:g} s"}
    except OSError as exc:
        state = "absent" if exc.errno == errno.EHOSTUNREACH else "unreachable"
        return {"state": state, "error": exc.strerror or str(exc)}


def _is_plain_http(connection: socket.socket) -> bool:
    """Detect a server without TLS: only such a server answers an invalid TLS record with HTTP."""
    try:
        connection.settimeout(_BRIEF_SECONDS)
        connection.sendall(b"\x16\x03\x01\x00\x04\r\n\r\n")
        return connection.recv(16).startswith((b"HTTP/", b"<"))
    except OSError:
        return False

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the DNS servers that the kubelet configures for pods resolve cluster names."""

from __future__ import annotations

import ipaddress
import os
import re
import socket
import struct
import time
from typing import Any

from .._dns_query import query
from .._host.files import text

_TRIES = 2
_MAX_SERVERS = 3
_DOMAIN = re.compile(r"^clusterDomain:\s*[\"']?([A-Za-z0-9.-]{1,200})[\"']?\s*$", re.MULTILINE)
_SERVERS = re.compile(r"^clusterDNS:[ \t]*\n((?:[ \t]*-[ \t]*\S+[ \t]*\n)+)", re.MULTILINE)
# Record types A and AAAA. Both are tried, because a DNS server with an IPv4 address, such as nodelocaldns, may serve
# IPv6-only Services, and vice versa.
_KINDS = (1, 28)
_NO_ADDRESS = "no address"
_RCODES = {1: "FORMERR", 2: "SERVFAIL", 3: "NXDOMAIN", 4: "NOTIMP", 5: "REFUSED"}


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


def ask(server: str, name: str, timeout: float, port: int = 53) -> str | None:
    """Resolve `name` at `server`. Return an error message, or None on success. `timeout` is seconds per attempt."""
    error = "no answer"
    for _try in range(_TRIES):
        try:
            for kind in _KINDS:
                said = _answer(server, name, kind, timeout, port)
                if said != _NO_ADDRESS:
                    break
            return said
        except socket.timeout:
            error = f"no answer within {timeout:g} s"
        except OSError as exc:
            error = os.strerror(exc.errno) if exc.errno else str(exc)
    return error


def _answer(server: str, name: str, kind: int, timeout: float, port: int) -> str | None:
    """Send one query for the record type `kind`. Return an error message or None. Raises OSError."""
    family = socket.AF_INET6 if ":" in server else socket.AF_INET
    message = query(name, kind)
    deadline = time.monotonic() + timeout
    with socket.socket(family, socket.SOCK_DGRAM) as asked:
        asked.connect((server, port))
        asked.send(message)
        while True:
            left = deadline - time.monotonic()
            if left <= 0:
                raise socket.timeout
            asked.settimeout(left)
            answer = asked.recv(4096)
            # Ignore a response with another query ID: it is late or from another sender.
            if len(answer) >= 12 and answer[:2] == message[:2]:
                break
    return error_in(answer)


def error_in(answer: bytes) -> str | None:
    """The error in a DNS response, None if it has a record."""
    flags, _questions, records = struct.unpack(">HHH", answer[2:8])
    if flags & 0xF:
        return _RCODES.get(flags & 0xF, f"error {flags & 0xF}")
    return None if records else _NO_ADDRESS

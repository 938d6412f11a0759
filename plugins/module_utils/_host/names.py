# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Query each of the host's DNS servers directly, and measure its response time."""

from __future__ import annotations

import contextlib
import re
import select
import socket
import time
from pathlib import Path
from typing import Any, Mapping, NamedTuple

from .._dns_query import query
from .files import text

_MAX_SERVERS = 8
# Long enough for an IPv6 address with an interface suffix.
_MAX_ADDRESS = 80
# When to resend a query, as a resolver would, because UDP packets can be lost.
_ASK_AGAIN_SECONDS = (0.7, 1.4)
# The default time to wait for a DNS server, which is the read timeout of CoreDNS's forward plugin.
_TIMEOUT_SECONDS = 2.0
# The longest total wait for a DNS server. It must stay below this collector's timeout in collect.py.
_MAX_SECONDS = 25
_MAX_ATTEMPTS = 5
# The DNS questions to send. The first attempt asks for the root NS records, which every resolver has cached. Retries
# ask for localhost, because some servers drop root queries to prevent abuse. A refusal also counts as a response.
_QUESTIONS = (("", 2), ("localhost", 1))
_RESOLVED_STUBS = ("127.0.0.53", "127.0.0.54")
_PORT = 53


class Resolver(NamedTuple):
    """The timeout and attempts of a DNS client. It retries only if no server has responded."""

    timeout: float
    attempts: int = 1

    @classmethod
    def of(cls, configured: str) -> Resolver:
        """Return the settings that glibc uses with this resolv.conf."""
        lines = " ".join(re.findall(r"(?m)^options([ \t].*)", configured))
        # glibc parses values with atoi, so a non-numeric value is 0.
        found = re.findall(r"(?<=\s)(timeout|attempts):\s*([-+]?[0-9]{1,9})?", lines)
        options = {name: int(value or 0) for name, value in found}
        return cls(
            max(options.get("timeout", 5), 1),
            min(max(options.get("attempts", 2), 0), _MAX_ATTEMPTS),
        )


def collect(_wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, Any]:
    """Return "servers", with {address, ms, error} for each DNS server. "ms" is None without a response.

    The upstream servers of systemd-resolved are included. "servers" is None if /etc/resolv.conf is unreadable.
    "no_attempts" is present if glibc would not query them at all. `root` is the file system root.
    """
    configured = text(root / "etc/resolv.conf")
    if configured is None:
        # A missing resolv.conf is valid (the resolver then queries localhost), so report no servers. An unreadable one
        # gives None.
        missing = not (root / "etc/resolv.conf").exists() and (root / "etc").is_dir()
        return {"servers": [] if missing else None}
    addresses = name_servers(configured)
    if any(address in _RESOLVED_STUBS for address in addresses):
        addresses += name_servers(text(root / "run/systemd/resolve/resolv.conf") or "")
    distinct = list(dict.fromkeys(addresses))[:_MAX_SERVERS]
    resolver = Resolver.of(configured)
    if not resolver.attempts:
        return {"servers": ask(distinct, resolver=Resolver(resolver.timeout)), "no_attempts": True}
    return {"servers": ask(distinct, resolver=resolver)}


def name_servers(configured: str) -> list[str]:
    """The addresses in a resolv.conf."""
    lines = (line.split() for line in configured.splitlines())
    return [
        words[1][:_MAX_ADDRESS] for words in lines if len(words) > 1 and words[0] == "nameserver"
    ]


def ask(
    addresses: list[str], port: int = _PORT, resolver: Resolver | None = None
) -> list[dict[str, Any]]:
    """Send one small query to all servers concurrently. Return each server's response time or error."""
    asked = [_Server(address, port) for address in addresses]
    try:
        _wait(asked, resolver or Resolver(_TIMEOUT_SECONDS))
    finally:
        for server in asked:
            server.close()
    return [{"address": server.address, "ms": server.ms, "error": server.error} for server in asked]


class _Server:
    """The query state of one DNS server. `ms` is the response time; `error` is the reason if there is none."""

    def __init__(self, address: str, port: int) -> None:
        self.address = address
        self.ms: float | None = None
        self.error: str | None = None
        self.socket: socket.socket | None = None
        self._sent: dict[bytes, float] = {}
        try:
            # AI_NUMERICHOST prevents a DNS lookup.
            family, kind, protocol, _name, where = socket.getaddrinfo(
                address, port, type=socket.SOCK_DGRAM, flags=socket.AI_NUMERICHOST
            )[0]
            self.socket = socket.socket(family, kind, protocol)
            self.socket.setblocking(False)
            self.socket.connect(where)
        except (OSError, UnicodeError) as exc:
            self._fail(exc)

    @property
    def open(self) -> bool:
        return self.socket is not None and self.ms is None and self.error is None

    def send(self) -> None:
        """Send a query with a random ID, so that a response can be matched to it."""
        message = query(*_QUESTIONS[min(len(self._sent), len(_QUESTIONS) - 1)])
        self._sent[message[:2]] = time.monotonic()
        if self.socket is None:
            return
        try:
            self.socket.send(message)
        except OSError as exc:
            self._fail(exc)

    def receive(self) -> None:
        """Read a pending response, and record the response time."""
        if self.socket is None:
            return
        try:
            answer = self.socket.recv(4096)
        except BlockingIOError:
            return
        except OSError as exc:
            self._fail(exc)
            return
        sent = self._sent.get(answer[:2])
        # The top bit of the third byte (QR) marks a response.
        if sent is not None and len(answer) >= 12 and answer[2] & 0x80:
            self.ms = round((time.monotonic() - sent) * 1000, 1)

    def close(self) -> None:
        if self.socket is not None:
            with contextlib.suppress(OSError):
                self.socket.close()

    def _fail(self, exc: Exception) -> None:
        if isinstance(exc, OSError) and not isinstance(exc, socket.gaierror):
            self.error = exc.strerror or str(exc)
        else:
            self.error = "not a valid IP address"


def _wait(servers: list[_Server], resolver: Resolver) -> None:
    started = time.monotonic()
    until = 0.0
    ends = {min(resolver.timeout * (n + 1), _MAX_SECONDS) for n in range(resolver.attempts)}
    for until in sorted({*ends, *(each for each in _ASK_AGAIN_SECONDS if each < min(ends))}):
        for server in servers:
            if server.open:
                server.send()
        while True:
            waiting = {server.socket: server for server in servers if server.socket and server.open}
            left = started + until - time.monotonic()
            if not waiting or left <= 0:
                break
            for ready in select.select(list(waiting), [], [], left)[0]:
                waiting[ready].receive()
        if until in ends and any(server.ms is not None for server in servers):
            break
    for server in servers:
        if server.open:
            server.error = f"no answer after {until:g} s"

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Build a DNS query, and resolve a name at one server."""

from __future__ import annotations

import os
import socket
import struct
import time

_TRIES = 2
# Record types A and AAAA. Both are tried, because a DNS server with an IPv4 address, such as nodelocaldns, may serve
# IPv6-only Services, and vice versa.
_KINDS = (1, 28)
_NO_ADDRESS = "no address"
_RCODES = {1: "FORMERR", 2: "SERVFAIL", 3: "NXDOMAIN", 4: "NOTIMP", 5: "REFUSED"}


def query(name: str, kind: int) -> bytes:
    """Return a query for one record type, whose first two bytes are a random ID. The root's name is empty."""
    labels = b"".join(
        bytes([len(each)]) + each for each in name.encode("ascii").split(b".") if each
    )
    question = labels + b"\0" + struct.pack(">HH", kind, 1)
    # Recursion desired, one question.
    return os.urandom(2) + struct.pack(">HHHHH", 0x0100, 1, 0, 0, 0) + question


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

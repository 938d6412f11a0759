# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""One client for each kind of test traffic. Each returns None or an error message, or raises OSError."""

from __future__ import annotations

import ipaddress
import os
import re
import socket
import ssl
import struct
from contextlib import suppress

from .. import _dns_query
from .._peer_agent import MESSAGE_BYTES, NONCE_BYTES, path_mtus

# The amount of data in the TCP stream test: enough for several full-size segments, even with jumbo frames.
STREAM_BYTES = 1000 * MESSAGE_BYTES
_BURST = 40
# The socket options IP_MTU and IPV6_MTU, from linux/in.h and linux/in6.h.
_IP_MTU, _IPV6_MTU = 14, 24
_LARGEST_PACKET = 65535


def _message(nonce: bytes) -> bytes:
    return nonce + os.urandom(MESSAGE_BYTES - NONCE_BYTES)


def _datagrams(address: str, port: int, timeout: float) -> socket.socket:
    udp = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM)
    udp.settimeout(timeout)
    try:
        udp.connect((address, port))
    except OSError:
        udp.close()
        raise
    return udp


def echo(
    address: str, port: int, nonce: bytes, timeout: float, size: int = MESSAGE_BYTES
) -> str | None:
    """Send size bytes over TCP and read them back."""
    sent = _message(nonce) * (size // MESSAGE_BYTES)
    with socket.create_connection((address, port), timeout) as tcp, tcp.makefile("rb") as stream:
        tcp.sendall(sent)
        return (
            None if stream.read(len(sent)) == sent else "the response did not come from a test pod"
        )


def burst(address: str, port: int, nonce: bytes, timeout: float) -> str | None:
    """Detect packet loss, which TCP would hide, with a burst of small UDP packets. One loss is tolerated."""
    missing = {_message(nonce) for _number in range(_BURST)}
    with _datagrams(address, port, timeout) as udp, suppress(socket.timeout):
        for message in missing:
            udp.send(message)
        while missing:
            missing.discard(udp.recv(MESSAGE_BYTES))
    return f"{len(missing)} of {_BURST} UDP packets were lost" if len(missing) > 1 else None


def full_size(address: str, port: int, nonce: bytes, timeout: float) -> str | None:
    """Check that an unfragmented packet as large as the pod's route MTU reaches the other pod.

    Path MTU discovery may lower that MTU, so a retry can send a smaller packet.
    """
    with _datagrams(address, port, timeout) as udp:
        option = (
            (socket.IPPROTO_IPV6, _IPV6_MTU) if ":" in address else (socket.IPPROTO_IP, _IP_MTU)
        )
        mtu = min(udp.getsockopt(*option), _LARGEST_PACKET)
    largest = path_mtus([(address, port)], nonce, [mtu])[0]["largest"]
    if largest == mtu:
        return None
    return f"packets of {mtu} bytes, the pod's MTU, are lost" + (
        f"; {largest} bytes arrive" if largest else ""
    )


def https(address: str, port: int, timeout: float) -> str | None:
    """Check that an HTTPS server responds. No credentials are sent, so the certificate is not verified."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    with socket.create_connection((address, port), timeout) as tcp, context.wrap_socket(tcp) as tls:
        tls.sendall(b"GET /version HTTP/1.0\r\n\r\n")
        return None if tls.recv(4096).startswith(b"HTTP/") else "the response is not HTTP"


def resolver(resolv_conf: str, namespace: str) -> tuple[list[str], str | None]:
    """Return a pod's DNS servers, and its namespace's DNS suffix (None if the pod has no cluster DNS)."""
    servers = re.findall(r"^nameserver\s+(\S+)", resolv_conf, re.MULTILINE)
    suffix = re.search(
        rf"^search\s+({re.escape(namespace)}\.svc\.[\w.-]*\w)", resolv_conf, re.MULTILINE
    )
    return servers, suffix.group(1) if suffix and servers else None


def lookup(
    server: str, name: str, expected: str, over_tcp: bool, timeout: float, port: int = 53
) -> str | None:
    """Resolve the name; the response must contain the expected address."""
    query = _dns_query.query(name, 28 if ":" in expected else 1)
    if over_tcp:
        with socket.create_connection((server, port), timeout) as tcp, tcp.makefile("rb") as stream:
            tcp.sendall(struct.pack(">H", len(query)) + query)
            response = stream.read(int.from_bytes(stream.read(2), "big"))
    else:
        with _datagrams(server, port, timeout) as udp:
            udp.send(query)
            response = udp.recv(4096)
    if len(response) < 12 or response[:2] != query[:2]:
        return "the response is not DNS"
    has_address = ipaddress.ip_address(expected).packed in response[len(query) :]
    return _dns_query.error_in(response) or (
        None if has_address else "the response lacks the expected address"
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the network probes that verify sends between its test pods, over loopback.

tests/integration/test_workload_network.py runs them between network namespaces.
"""

from __future__ import annotations

import ipaddress
import socket
import struct
import threading
from collections import Counter

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._workload import clients, listener, probes

NONCE, HERE = b"n" * 16, "127.0.0.1"


def test_tcp_echo_probe_succeeds_only_if_client_and_listener_share_the_nonce():
    echo = listener.StreamEcho(NONCE)
    port = echo.listen("tcp", HERE, 0)[1]
    echo.start()

    assert clients.echo(HERE, port, NONCE, 60, clients.STREAM_BYTES) is None
    assert clients.echo(HERE, port, b"x" * 16, 60) == "the response did not come from a test pod"


@pytest.mark.parametrize("over_tcp", [False, True])
@pytest.mark.parametrize(
    ("expected", "code", "served", "error"),
    [
        ("10.233.0.9", 0, "10.233.0.9", None),
        ("fd85::9", 0, "fd85::9", None),
        ("10.233.0.9", 0, "10.233.0.8", "the response lacks the expected address"),
        ("10.233.0.9", 3, "10.233.0.9", "NXDOMAIN"),
    ],
)
def test_dns_probe_succeeds_only_if_the_response_contains_the_service_ip(
    over_tcp, expected, code, served, error
):
    def response(query):
        address = ipaddress.ip_address(served).packed
        record = b"\xc0\x0c" + query[-4:] + struct.pack(">IH", 5, len(address)) + address
        return query[:2] + struct.pack(">5H", 0x8180 | code, 1, 1, 0, 0) + query[12:] + record

    def serve():
        if over_tcp:
            with server.accept()[0] as connection:
                message = response(connection.recv(512)[2:])
                connection.sendall(struct.pack(">H", len(message)) + message)
        else:
            query, sender = server.recvfrom(512)
            server.sendto(response(query), sender)

    with socket.socket(type=socket.SOCK_STREAM if over_tcp else socket.SOCK_DGRAM) as server:
        server.bind((HERE, 0))
        if over_tcp:
            server.listen()
        threading.Thread(target=serve, daemon=True).start()

        assert (
            clients.lookup(
                HERE, "test.ns.svc.example", expected, over_tcp, 60, server.getsockname()[1]
            )
            == error
        )


def test_cluster_domain_is_read_from_the_pods_resolv_conf():
    content = (
        "search ns.svc.k8s.example svc.k8s.example\nnameserver 169.254.25.10\noptions ndots:5\n"
    )

    assert clients.resolver(content, "ns") == (["169.254.25.10"], "ns.svc.k8s.example")
    assert clients.resolver("search example.org\nnameserver 192.0.2.53\n", "ns")[1] is None


def test_only_failed_probes_are_repeated_and_with_longer_timeouts():
    calls = []

    def attempt(probe, timeout):
        calls.append(probe["kind"])
        return None if timeout >= probe["needs"] else "timeout"

    wanted = [
        {"kind": "pod", "needs": 0},
        {"kind": "kubelet", "needs": 5},
        {"kind": "service", "needs": 99},
    ]

    assert [each["failed"] for each in probes.run(wanted, attempt, 0)] == [0, 0, 12]
    assert Counter(calls) == {"pod": 1, "kubelet": 3, "service": 36}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import socket
import threading
import time
from functools import partial

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host import names


@pytest.fixture
def server():
    """Return a function that starts a local name server, which replies through `answer`, and returns its port."""
    opened = []

    def start(answer):
        listening = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        listening.bind(("127.0.0.1", 0))
        opened.append(listening)

        def serve():
            while True:
                try:
                    question, asker = listening.recvfrom(512)
                except OSError:
                    return
                for text in answer(question):
                    listening.sendto(text, asker)

        threading.Thread(target=serve, daemon=True).start()
        return listening.getsockname()[1]

    yield start
    for listening in opened:
        listening.close()


def reply(question, code=0):
    return question[:2] + bytes([0x81, 0x80 | code]) + question[4:]


@pytest.fixture
def patient(monkeypatch):
    """Extend the timeout, so that a late reply still arrives on a busy machine."""
    monkeypatch.setattr(names, "_TIMEOUT_SECONDS", 60.0)


@pytest.mark.usefixtures("patient")
def test_name_server_response_time_is_reported_in_milliseconds(server):
    def slowly(question):
        time.sleep(0.1)
        return [reply(question)]

    (found,) = names.ask(["127.0.0.1"], server(slowly))
    assert (found["address"], found["error"]) == ("127.0.0.1", None)
    assert found["ms"] > 90


def test_probe_queries_the_root_ns_records_and_then_localhost(server):
    asked = []

    def answer(question):
        asked.append(question[2:])
        return []

    names.ask(["127.0.0.1"], server(answer))
    # The DNS header without its ID: recursion desired, and one question.
    head = bytes.fromhex("0100 0001 0000 0000 0000")
    localhost = head + b"\x09localhost\x00" + bytes.fromhex("0001 0001")
    assert asked == [head + bytes.fromhex("00 0002 0001"), localhost, localhost]


@pytest.mark.usefixtures("patient")
def test_name_server_that_returns_refused_is_reported_as_responding(server):
    (found,) = names.ask(["127.0.0.1"], server(lambda question: [reply(question, code=5)]))

    assert found["error"] is None


@pytest.mark.usefixtures("patient")
def test_unanswered_dns_query_is_resent_and_timed_from_the_retry(server):
    seen = []

    def second(question):
        seen.append(question)
        return [reply(question)] if len(seen) == 2 else []

    started = time.monotonic()
    (found,) = names.ask(["127.0.0.1"], server(second))
    passed = time.monotonic() - started
    # The reported time must count from the second query, which is sent 0.7 s after the first.
    assert found["ms"] < passed * 1000 - 600
    assert len({question[:2] for question in seen}) == len(seen) >= 2


def test_unrelated_response_or_echoed_query_is_ignored(server, monkeypatch):
    monkeypatch.setattr(names, "_ASK_AGAIN_SECONDS", ())
    monkeypatch.setattr(names, "_TIMEOUT_SECONDS", 0.3)
    port = server(lambda question: [b"", b"\x00\x00" + reply(question)[2:], question])

    assert names.ask(["127.0.0.1"], port) == [
        {"address": "127.0.0.1", "ms": None, "error": "no answer after 0.3 s"}
    ]


def test_all_servers_are_queried_concurrently(server, monkeypatch):
    monkeypatch.setattr(names, "_TIMEOUT_SECONDS", 3.0)
    started = time.monotonic()
    port = server(lambda _question: [])

    found = names.ask(["127.0.0.1", "127.0.0.1", "::1"], port)
    assert [each["error"] for each in found[:2]] == ["no answer after 3 s"] * 2
    assert time.monotonic() - started < 6


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ("", (5, 2)),
        ("options ndots:2 timeout:2 attempts:3", (2, 3)),
        ("options timeout:1 attempts:1\noptions\ttimeout:7", (7, 1)),
        ("options timeout:0 attempts:9", (1, 5)),
        ("options attempts:0", (5, 0)),
        ("options attempts:-1", (5, 0)),
        ("options attempts:two", (5, 0)),
        ("options attempts:", (5, 0)),
        ("options attempts: 3", (5, 3)),
        ("options attempts:0 attempts:2", (5, 2)),
        ("options attempts=0", (5, 2)),
        ("options attempts:3,timeout:1", (5, 3)),
        ("# options timeout:1\nsearch timeout:1", (5, 2)),
    ],
)
def test_resolv_conf_options_are_parsed_as_glibc_does(options, expected):
    assert names.Resolver.of(f"nameserver 127.0.0.1\n{options}\n") == expected


def test_late_dns_response_is_accepted_within_the_timeout_and_attempts_of_resolv_conf(
    server, monkeypatch, tmp_path
):
    asked = []

    def late(question):
        asked.append(question)
        return [reply(asked[0])] if len(asked) == 4 else []

    monkeypatch.setattr(names, "ask", partial(names.ask, port=server(late)))
    write(tmp_path, **{"etc/resolv.conf": "nameserver 127.0.0.1\noptions timeout:3 attempts:5\n"})
    (found,) = names.collect({}, tmp_path)["servers"]
    assert found["ms"] > 2000


@pytest.mark.parametrize("attempts", [0, 1])
def test_name_server_is_probed_even_if_resolv_conf_sets_attempts_to_zero(
    server, monkeypatch, tmp_path, attempts
):
    port = server(lambda question: [reply(question)])
    monkeypatch.setattr(names, "ask", partial(names.ask, port=port))
    configured = f"nameserver 127.0.0.1\noptions timeout:20 attempts:{attempts}\n"
    write(tmp_path, **{"etc/resolv.conf": configured})
    found = names.collect({}, tmp_path)
    assert [each["error"] for each in found["servers"]] == [None]
    assert ("no_attempts" in found) == (attempts == 0)


def test_unresponsive_name_server_gets_only_one_timeout_period_if_another_responds(server):
    port = server(lambda question: [reply(question)])
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as silent:
        silent.bind(("127.0.0.2", port))
        found = names.ask(["127.0.0.2", "127.0.0.1"], port, names.Resolver(3, 5))
    assert [each["error"] for each in found] == ["no answer after 3 s", None]


def test_wait_for_a_name_server_is_capped_regardless_of_resolv_conf_timeouts(server, monkeypatch):
    monkeypatch.setattr(names, "_MAX_SECONDS", 0.2)
    (found,) = names.ask(["127.0.0.1"], server(lambda _question: []), names.Resolver(30, 5))
    assert found["error"] == "no answer after 0.2 s"


def test_closed_port_and_invalid_addresses_are_reported():
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as closed:
        closed.bind(("127.0.0.1", 0))
        port = closed.getsockname()[1]

    assert names.ask(["127.0.0.1", "ns.example.org", "bad\udcff"], port) == [
        {"address": "127.0.0.1", "ms": None, "error": "Connection refused"},
        {"address": "ns.example.org", "ms": None, "error": "not a valid IP address"},
        {"address": "bad\udcff", "ms": None, "error": "not a valid IP address"},
    ]


@pytest.fixture
def asked(monkeypatch):
    """The list of name server addresses that the probe queries."""
    found = []

    def ask(addresses, resolver):
        found.extend(addresses)
        return []

    monkeypatch.setattr(names, "ask", ask)
    return found


def write(root, **texts):
    for name, text in texts.items():
        path = root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")


def test_upstream_servers_of_systemd_resolved_are_queried_too(tmp_path, asked):
    write(
        tmp_path,
        **{
            "etc/resolv.conf": "# stub\nnameserver 127.0.0.53\noptions edns0\n",
            "run/systemd/resolve/resolv.conf": "nameserver 10.0.0.1\nnameserver 10.0.0.2\n",
        },
    )
    names.collect({}, tmp_path)

    assert asked == ["127.0.0.53", "10.0.0.1", "10.0.0.2"]


def test_systemd_resolved_file_is_ignored_if_the_stub_is_not_used(tmp_path, asked):
    write(
        tmp_path,
        **{
            "etc/resolv.conf": "nameserver 10.0.0.9\n;nameserver 10.0.0.8\nnameserver\nnameserver 10.0.0.9\n",
            "run/systemd/resolve/resolv.conf": "nameserver 10.0.0.1\n",
        },
    )
    names.collect({}, tmp_path)

    assert asked == ["10.0.0.9"]


def test_name_server_list_is_empty_if_resolv_conf_is_missing_and_unknown_if_unreadable(
    tmp_path, asked
):
    (tmp_path / "etc").mkdir()
    assert names.collect({}, tmp_path) == {"servers": []}

    (tmp_path / "etc/resolv.conf").mkdir()
    assert names.collect({}, tmp_path) == {"servers": None}
    assert names.collect({}, tmp_path / "nowhere") == {"servers": None}

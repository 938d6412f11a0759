# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the complete network measurement with real agents, each on its own loopback address."""

from __future__ import annotations

import asyncio
import os
import resource
import socket
import sys
import time
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils import _peer_agent
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import (
    answers,
    measure,
    report,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts.agents import (
    remote_command,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts.answers import (
    Greeting,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts.plan import (
    Peer,
    Port,
)

SOURCE = Path(_peer_agent.__file__).read_bytes()
REAL = remote_command(sys.executable, through_sudo=False)
CLUSTER = "k8s_cluster"


@pytest.fixture(autouse=True)
def loopback(monkeypatch):
    """Accept loopback addresses as host addresses."""
    monkeypatch.setattr(answers, "host_address", lambda value: value)


def free(address):
    with socket.socket() as probe:
        probe.bind((address, 0))
        return probe.getsockname()[1]


def peer(number, *groups, command=REAL):
    address = f"127.0.8.{number}"
    shell = (b"/bin/sh", b"-c", command.encode())
    return Peer(f"n{number}", frozenset({CLUSTER, *groups}), address, address, None, shell)


def ports():
    tcp, udp, etcd = (free("127.0.8.1") for _number in range(3))
    return [
        Port(tcp, "tcp", CLUSTER, CLUSTER, "kubelet"),
        Port(udp, "udp", CLUSTER, CLUSTER, "VXLAN"),
        Port(etcd, "tcp", "etcd", "etcd", "etcd peers"),
    ]


def run(*peers, wanted=None, timeout=40.0):
    started = time.monotonic()
    found = measure.measure(peers, ports() if wanted is None else wanted, 2, timeout, SOURCE)
    return found, time.monotonic() - started


def listens(port):
    """Return whether a process still listens on the port."""
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.8.1", port.number)) == 0


def test_hosts_with_the_same_address_are_not_tested_against_each_other():
    first = peer(1, "kube_control_plane")
    second = Peer("n2", first.groups, first.bind, first.address, None, first.command)
    found, _seconds = run(first, second)
    assert (found.lost, found.results, found.mtus) == ({}, {}, {})


def test_clocks_ports_latency_and_mtu_are_measured_between_healthy_hosts():
    hubs = [peer(number, "kube_control_plane", "etcd") for number in (1, 2)]
    workers = [peer(number, "kube_node") for number in (3, 4)]
    wanted = ports()
    kubelet, vxlan, etcd = wanted

    found, _seconds = run(*hubs, *workers, wanted=wanted)

    assert found.lost == {}
    assert found.addresses == {f"n{number}": f"127.0.8.{number}" for number in (1, 2, 3, 4)}
    assert all(isinstance(each, Greeting) for each in found.greetings.values())
    assert {name: len(each) for name, each in found.clocks.items()} == dict.fromkeys(
        found.addresses, 5
    )
    for exchange in found.clocks["n3"]:
        assert exchange.sent <= exchange.remote <= exchange.received
    assert found.listening["n1"] == {kubelet: "listening", vxlan: "listening", etcd: "listening"}
    assert found.listening["n3"] == {kubelet: "listening", vxlan: "listening"}
    # All 12 directed pairs: each of the two control plane hosts and two workers tests the other three.
    assert len(found.results) == 12
    assert found.results["n1", "n2"] == {kubelet: "open", vxlan: "open", etcd: "open"}
    assert found.results["n3", "n1"] == {kubelet: "open", vxlan: "open"}
    assert set(found.round_trips) == {("n1", "n2"), ("n2", "n1")}
    assert list(found.mtus) == list(found.results) == sorted(found.results)
    assert not any(map(listens, wanted))


def test_etcd_latency_is_measured_even_if_there_are_no_ports_to_test():
    hubs = [peer(number, "etcd") for number in (1, 2)]

    found, _seconds = run(*hubs, wanted=[])

    assert found.results == {("n1", "n2"): {}, ("n2", "n1"): {}}
    assert len(found.round_trips["n1", "n2"]) == 5


def test_port_held_by_a_running_service_is_reported_as_in_use_and_still_probed():
    with socket.socket() as service:
        service.bind(("127.0.8.1", 0))
        service.listen(5)
        port = Port(service.getsockname()[1], "tcp", "kube_control_plane", CLUSTER, "API")

        found, _seconds = run(peer(1, "kube_control_plane"), peer(2, "kube_node"), wanted=[port])

        assert found.listening["n1"] == {port: "in_use"}
        assert found.results["n2", "n1"] == {port: "open"}


@pytest.mark.slow
def test_hosts_whose_agent_fails_to_start_do_not_prevent_measuring_the_others():
    trouble = {
        11: ("exec sleep 60", "the network test agent did not start within 8 s"),
        12: ("echo 'n12: Permission denied (publickey).' >&2; exit 255",
             "the network test agent did not start: n12: Permission denied (publickey)"),
        13: ("yes", "the network test agent did not start: y"),
        14: (REAL.replace("sys.stdin.buffer;", "sys.stdin.buffer;sys.exit(3);"),
             "the network test agent did not start: no printable output"),
    }  # fmt: skip
    healthy = [peer(1, "kube_control_plane", "etcd"), peer(2, "kube_node"), peer(3, "kube_node")]
    unhealthy = [peer(number, "kube_node", command=each[0]) for number, each in trouble.items()]

    # The timeout is long enough for the healthy hosts, even on a busy machine.
    found, seconds = run(*healthy, *unhealthy, timeout=8.0)

    assert found.lost == {f"n{number}": each[1] for number, each in trouble.items()}
    assert set(found.addresses) == {"n1", "n2", "n3"}
    assert {result for each in found.results.values() for result in each.values()} == {"open"}
    assert seconds < 40


def test_unexpected_exception_while_querying_a_host_is_reported_as_check_crashed_on_that_host(
    monkeypatch,
):
    """An exception at any stage of querying a host is reported for that host only."""

    def strange(answer):
        raise KeyError(answer)

    def strange_for_one(answer, counts, probed=answers.probed):
        return strange(answer) if len(answer["targets"]) == 1 else probed(answer, counts)

    monkeypatch.setattr(answers, "probed", strange_for_one)
    hubs = [peer(number, "kube_control_plane", "etcd") for number in (1, 2)]

    found, _seconds = run(*hubs, wanted=ports())
    assert_crashed(found)

    found, _seconds = run(*hubs, peer(3, "kube_control_plane"), wanted=ports())
    assert found.lost == {}

    monkeypatch.setattr(answers, "clock", strange)
    found, _seconds = run(*hubs, wanted=ports())
    assert_crashed(found)


def assert_crashed(found):
    hosts = report.report(found, {}, [], 1, {}, report.THRESHOLDS)["hosts"]
    for name in ("n1", "n2"):
        assert found.lost[name].startswith("Internal error, a bug in k8n.cluster: KeyError at ")
        assert ("check_crashed", "block") in [
            (each["id"], each["severity"]) for each in hosts[name]["problems"]
        ]


def altered(path, old, new):
    """Return a command that starts a modified network test agent, with `old` replaced by `new` in its source.

    The command still reads the original source from standard input, as the real one does.
    """
    assert old in SOURCE
    path.write_bytes(SOURCE.replace(old, new))
    other = f"open('{path}').read() if i.read(int(i.readline())) else ''"
    return REAL.replace("i.read(int(i.readline()))", other.replace("'", "'\"'\"'"))


def test_measurement_continues_if_an_agent_dies(tmp_path):
    """The agent on n3 is killed when it receives the probe request."""
    dying = altered(
        tmp_path / "dying.py",
        b"return self._probe(command)",
        b"os.kill(os.getpid(), signal.SIGKILL)",
    )

    found, seconds = run(peer(1, "etcd"), peer(2, "etcd"), peer(3, "kube_node", command=dying))

    assert found.lost == {"n3": "the connection to the host was lost"}
    assert set(found.results["n1", "n2"].values()) == {"open"}
    assert ("n3", "n1") not in found.results
    assert ("n1", "n3") in found.results
    assert seconds < 30


@pytest.mark.slow
def test_agent_times_out_if_its_slow_responses_add_up_to_more_than_the_timeout(tmp_path):
    slow = altered(
        tmp_path / "slow.py",
        b'return {"time": time.time()}',
        b'return {"time": time.sleep(2.8) or time.time()}',
    )

    found, seconds = run(peer(1, "etcd"), peer(2, "etcd", command=slow), timeout=8.0)

    assert found.lost == {"n2": "the network test agent did not start within 8 s"}
    assert seconds < 30


def test_host_without_an_address_is_reported(tmp_path):
    command = altered(tmp_path / "agent.py", b'"address": own_address()', b'"address": None')
    without = Peer("n1", frozenset({"etcd"}), None, None, None, peer(1, command=command).command)

    found, _seconds = run(without)

    assert found.lost == {
        "n1": "it has no default route, and in the inventory neither ip nor ansible_host is an address"
    }


def test_every_worker_is_tested_against_the_etcd_host_when_workers_are_split_into_batches(
    monkeypatch,
):
    """Workers are tested in batches to limit open files, so control plane and etcd hosts must be in every batch."""
    monkeypatch.setattr(measure, "_BATCH", 2)
    workers = [peer(number, "kube_node") for number in range(2, 7)]

    found, _seconds = run(peer(1, "etcd"), *workers)

    assert found.lost == {}
    for number in range(2, 7):
        assert ("n1", f"n{number}") in found.results
        assert (f"n{number}", "n1") in found.results


def test_etcd_host_whose_agent_died_is_not_probed_by_the_following_worker_batches(
    monkeypatch, tmp_path
):
    monkeypatch.setattr(measure, "_BATCH", 1)
    dying = altered(
        tmp_path / "dying.py",
        b"return self._probe(command)",
        b"os.kill(os.getpid(), signal.SIGKILL)",
    )
    workers = [peer(number, "kube_node") for number in (3, 4)]

    found, _seconds = run(peer(1, "etcd"), peer(2, "etcd", command=dying), *workers)

    assert list(found.lost) == ["n2"]
    assert ("n3", "n2") in found.results
    assert ("n4", "n2") not in found.results
    assert ("n4", "n1") in found.results


@pytest.mark.parametrize(
    ("limit", "hubs", "batch"),
    [(1024, 3, 200), (256, 5, 91), (64, 3, 1), (resource.RLIM_INFINITY, 7, 200)],
)
def test_batch_size_respects_the_open_file_limit(monkeypatch, limit, hubs, batch):
    monkeypatch.setattr(resource, "getrlimit", lambda _what: (limit, limit))

    assert measure._batch(hubs) == batch


def test_measurement_is_cancelled_if_the_parent_process_exits(monkeypatch):
    parents = iter([1000] + [1] * 100)
    monkeypatch.setattr(os, "getppid", lambda: next(parents))
    started = time.monotonic()

    with pytest.raises(asyncio.CancelledError):
        run(peer(1, "etcd", command="exec sleep 60"), timeout=30.0)

    assert time.monotonic() - started < 25

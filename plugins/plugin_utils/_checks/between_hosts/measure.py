# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Measure the network between hosts, by running a small Python program (the agent) on each over SSH.

The agents on control plane and etcd hosts, called hubs, run throughout. The agents on workers run in batches.
"""

from __future__ import annotations

import asyncio
import contextlib
import os
import resource
import secrets
import time
from collections.abc import Coroutine, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._host.failures import CRASH

from ..._inventory.split import split
from ..isolation import describe
from . import answers, plan
from .agents import Agent, end
from .answers import AgentError
from .plan import Pair, Peer, Port

# The maximum number of worker agents running at once, and of agents starting at once. Each start costs a local process
# and an SSH login.
_BATCH = 200
_STARTS = 32
# File descriptors that the control node keeps for other purposes when it computes how many agents fit in its open file
# limit.
_OTHER_FILES = 64
_EXCHANGES = 5
_SAMPLES = 5
# The timeout of one connection attempt. It lets TCP retransmit a lost SYN, which happens after one second.
_CONNECT_SECONDS = 2.5
# An agent exits after this long without a command, in case the connection to the control node was silently lost.
_IDLE_SECONDS = 240
# Time allowed for a probe in addition to its connection attempts: for the MTU test and for the response.
_PROBE_SECONDS = 15.0
# How often to check that the parent ansible-playbook process is still alive.
_LOOK_SECONDS = 0.5
# The number of connections that an agent attempts concurrently.
_AT_A_TIME = 256


@dataclass(frozen=True)
class Exchange:
    """One time query, in Unix time: `sent` and `received` by the local clock, `remote` by the host's clock."""

    sent: float
    received: float
    remote: float


@dataclass
class Measured:
    """The raw measurements. `lost` maps each host whose agent failed to the reason.

    Hosts whose agent did not start are absent from the measurements.
    """

    peers: dict[str, Peer]
    ports: list[Port]
    lost: dict[str, str] = field(default_factory=dict)
    greetings: dict[str, answers.Greeting] = field(default_factory=dict)
    addresses: dict[str, str] = field(default_factory=dict)
    clocks: dict[str, list[Exchange]] = field(default_factory=dict)
    # The state of each port that a host must listen on: listening, in_use, denied, or an errno name.
    listening: dict[str, dict[Port, str]] = field(default_factory=dict)
    # For each (source, target) pair, the result per port: open, refused, unreachable, timeout, silent, closed or other.
    results: dict[Pair, dict[Port, str]] = field(default_factory=dict)
    round_trips: dict[Pair, tuple[float, ...]] = field(default_factory=dict)
    mtus: dict[Pair, answers.Mtu] = field(default_factory=dict)


def measure(
    peers: Sequence[Peer], ports: list[Port], neighbours: int, timeout: float, source: bytes
) -> Measured:
    """Measure ports, latency, MTU and clocks between the hosts in `peers`.

    Each worker is tested against `neighbours` control plane or etcd hosts, and against as many other workers. `source`
    is the code of the test agent that runs on each host, and `timeout` is how many seconds it may take to start.
    """
    run = _Run(Measured({peer.name: peer for peer in peers}, ports), neighbours, timeout, source)
    asyncio.run(_unless_orphaned(run.all()))
    # Sort, so that the results do not depend on the order in which the hosts responded.
    for measured in (run.found.results, run.found.round_trips, run.found.mtus):
        _sort(measured)
    return run.found


def _sort(mapping: dict[Pair, Any]) -> None:
    ordered = sorted(mapping.items(), key=lambda each: each[0])
    mapping.clear()
    mapping.update(ordered)


async def _unless_orphaned(work: Coroutine[Any, Any, None]) -> None:
    """Run `work`, and cancel it if ansible-playbook is killed.

    This worker process would otherwise survive its parent and keep the agents listening on the hosts.
    """
    parent = os.getppid()
    task = asyncio.ensure_future(work)
    while not task.done():
        if os.getppid() != parent:
            task.cancel()
        await asyncio.wait({task}, timeout=_LOOK_SECONDS)
    await task


class _Run:
    def __init__(self, found: Measured, neighbours: int, timeout: float, source: bytes) -> None:
        self.found = found
        self._neighbours = neighbours
        self._timeout = timeout
        self._source = source
        self._nonce = secrets.token_hex(16)
        self._agents: dict[str, Agent] = {}
        self._spares: dict[str, answers.Listening] = {}

    async def all(self) -> None:
        """Run the whole measurement, one batch of workers at a time."""
        self._starts = asyncio.Semaphore(_STARTS)
        hubs = [name for name, peer in self.found.peers.items() if peer.is_hub]
        workers = [name for name, peer in self.found.peers.items() if not peer.is_hub]
        pairs = plan.hub_pairs(hubs)
        starting = hubs
        try:
            for batch in split(workers, _batch(len(hubs))):
                await _together(self._start(name) for name in [*starting, *batch])
                await self._probe(
                    [
                        *pairs,
                        *plan.worker_pairs(self._alive(batch), self._alive(hubs), self._neighbours),
                    ]
                )
                await end(self._agents.pop(name) for name in batch if name in self._agents)
                pairs, starting = [], []
        finally:
            await end(self._agents.values())

    def _alive(self, names: Iterable[str]) -> list[str]:
        # Leave out hosts whose agent failed in an earlier batch of workers, to avoid waiting for their timeout again.
        lost = self.found.lost
        return [name for name in names if name in self.found.addresses and name not in lost]

    async def _start(self, name: str) -> None:
        """Start the test agent on a host, read its clock and open its ports. Record a failure in `lost`."""
        async with self._starts:
            with _recording_loss(self.found.lost, name):
                try:
                    await asyncio.wait_for(self._open(name), self._timeout)
                except asyncio.TimeoutError as exc:
                    raise AgentError(
                        f"the network test agent did not start within {self._timeout:g} s"
                    ) from exc

    async def _open(self, name: str) -> None:
        peer = self.found.peers[name]
        first = {"token": f"k8n-{self._nonce}", "nonce": self._nonce, "idle": _IDLE_SECONDS}
        agent = self._agents[name] = Agent(peer.command)
        greeting = await agent.greet(self._source, first, self._timeout)
        exchanges = [await self._exchange(agent) for _number in range(_EXCHANGES)]
        own = greeting.address or peer.fallback
        address = peer.address or own
        if address is None:
            raise AgentError(
                "it has no default route, and in the inventory neither ip nor ansible_host is an address"
            )
        offered = plan.offered(peer.groups, self.found.ports)
        listen = {
            "do": "listen",
            "address": peer.bind or own or address,
            "ports": [port.key for port in offered],
        }
        opened = answers.listening(await agent.ask(listen, self._timeout), len(offered))
        self._spares[name] = opened
        self.found.greetings[name] = greeting
        self.found.clocks[name] = exchanges
        self.found.listening[name] = dict(zip(offered, opened.states, strict=True))
        self.found.addresses[name] = address

    async def _exchange(self, agent: Agent) -> Exchange:
        # Time the exchange with the monotonic clock, because the wall clock may be adjusted meanwhile.
        started, wall = time.monotonic(), time.time()
        answer = answers.clock(await agent.ask({"do": "time"}, self._timeout))
        return Exchange(wall, wall + time.monotonic() - started, answer)

    async def _probe(self, pairs: Iterable[Pair]) -> None:
        """Have the source of each pair probe all of its targets."""
        targets: dict[str, list[str]] = {}
        alive = set(self._alive(self.found.addresses))
        for source, target in dict.fromkeys(pairs):
            if source in alive and target in alive and not self._reaches_itself(source, target):
                targets.setdefault(source, []).append(target)
        await _together(self._ask(source, each) for source, each in targets.items())

    def _reaches_itself(self, source: str, target: str) -> bool:
        """Return whether the host `source` has the same address as `target`, so that a probe would reach itself."""
        own = self.found.peers[source].bind or self.found.greetings[source].address
        return self.found.addresses[target] == own

    async def _ask(self, source: str, targets: list[str]) -> None:
        asked = [self._target(source, target) for target in targets]
        counts = [len(each["ports"]) for each, _ports in asked]
        command = {
            "do": "probe",
            "timeout": _CONNECT_SECONDS,
            "targets": [each for each, _ports in asked],
        }
        # Allow twice the connection timeout, because the agent retries ports that do not respond.
        bound = _PROBE_SECONDS + 2 * (1 + sum(counts) // _AT_A_TIME) * _CONNECT_SECONDS
        bound += sum(1 for each, _ports in asked if "samples" in each) * _CONNECT_SECONDS
        with _recording_loss(self.found.lost, source):
            found = answers.probed(await self._agents[source].ask(command, bound), counts)
            for target, (_each, ports), each in zip(targets, asked, found, strict=True):
                pair = (source, target)
                # The lengths may differ: the results can end with one for an extra port that only measures latency.
                self.found.results[pair] = dict(zip(ports, each.ports, strict=False))
                if each.round_trips:
                    self.found.round_trips[pair] = each.round_trips
                if each.mtu:
                    self.found.mtus[pair] = each.mtu

    def _target(self, source: str, target: str) -> tuple[dict[str, Any], list[Port]]:
        """Return the probe request from `source` to `target` in the agent's format, and the ports that it covers."""
        peers, states, spare = self.found.peers, self.found.listening[target], self._spares[target]
        ports, words = [], []
        for port in plan.wanted(peers[source], peers[target], self.found.ports):
            state = states.get(_offered(states, port), "")
            # Test a port if our agent listens on it. If another process does, test it only for TCP: a UDP test needs
            # the agent to echo the packet.
            if state == "listening" or (state == "in_use" and port.protocol == plan.TCP):
                ports.append(port)
                words.append([port.protocol, port.number, state == "listening"])
        udp = [number for protocol, number, _agent in words if protocol == plan.UDP]
        asked = {
            "address": self.found.addresses[target],
            "ports": words,
            "mtu": udp[0] if udp else spare.spare_udp,
        }
        if peers[source].is_hub and peers[target].is_hub:
            asked["samples"] = _SAMPLES
            if spare.spare_tcp and not any(
                protocol == plan.TCP for protocol, _number, _agent in words
            ):
                words.append([plan.TCP, spare.spare_tcp, True])
        return asked, ports


def _offered(states: Mapping[Port, str], port: Port) -> Port:
    """Return the key of `states` that has the same protocol and number as `port`.

    The two may differ in other fields, because several groups can need the same port.
    """
    return next((each for each in states if each.key == port.key), port)


def _batch(hubs: int) -> int:
    """Return the number of worker agents that fit within the open file limit, at two descriptors each."""
    soft, _hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    free = _BATCH if soft == resource.RLIM_INFINITY else (soft - _OTHER_FILES) // 2 - hubs
    return max(1, min(_BATCH, free))


@contextlib.contextmanager
def _recording_loss(lost: dict[str, str], name: str) -> Iterator[None]:
    """If the `with` body raises, store the reason in lost[name] instead of aborting the test of the other hosts."""
    try:
        yield
    except AgentError as exc:
        lost[name] = str(exc)
    except Exception as exc:  # even a bug in this code must affect only this host
        lost[name] = f"{CRASH}{describe(exc)}"


async def _together(each: Iterable[Coroutine[Any, Any, None]]) -> None:
    await asyncio.gather(*each)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Plan the network test: which hosts probe which ports on which other hosts."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._host.ruleset import Place

from ..._text.outside import show
from ..._text.words import MistakesError

# Hosts in these groups are "hubs": every hub is tested against every other hub.
HUB_GROUPS = frozenset({"kube_control_plane", "etcd"})
TCP, UDP = "tcp", "udp"
# Only root can listen on lower ports.
_FIRST_UNPRIVILEGED = 1024

Pair = tuple[str, str]


class PlanError(MistakesError):
    """The settings that define the network test are invalid."""


@dataclass(frozen=True)
class Port:
    """A port that hosts in the group `on` must open to hosts in the group `source`. `why` names its purpose."""

    number: int
    protocol: str
    on: str
    source: str
    why: str

    @property
    def label(self) -> str:
        """The port as shown in messages, such as "TCP 2379 (etcd)"."""
        return f"{self.protocol.upper()} {self.number} ({self.why})"

    @property
    def key(self) -> tuple[str, int]:
        """The (protocol, number) pair that identifies the socket."""
        return self.protocol, self.number

    @property
    def is_privileged(self) -> bool:
        return self.number < _FIRST_UNPRIVILEGED


@dataclass(frozen=True)
class Peer:
    """A host in the network test.

    `bind` is the address that it listens on, and `address` the one that other hosts connect to. If the inventory sets
    neither, the address of the default route is used, or `fallback` if there is no such route. `command` starts the
    test agent on it. `drops` lists the ports that its firewall may block, each as ((protocol, number), the firewall
    chain or zone with that rule).
    """

    name: str
    groups: frozenset[str]
    bind: str | None
    address: str | None
    fallback: str | None
    command: tuple[bytes, ...]
    drops: tuple[tuple[tuple[str, int], Place], ...] = ()

    @property
    def is_hub(self) -> bool:
        """Whether the host runs the control plane or etcd. The network test covers every pair of such hosts."""
        return bool(self.groups & HUB_GROUPS)


def read_ports(settings: Mapping[str, Any]) -> list[Port]:
    """Return the ports that other hosts connect to, from the result of kubespray_settings. Raises PlanError."""
    ports: list[Port] = []
    mistakes: list[str] = []
    entries = settings.get("ports") or []
    if not isinstance(entries, Sequence) or isinstance(entries, str):
        raise PlanError(f"settings.ports is {show(entries)}; it must be a list of ports")
    for place, entry in enumerate(entries):
        where = f"settings.ports[{place}]"
        if not isinstance(entry, Mapping):
            mistakes.append(f"{where} is {show(entry)}; it must be a dictionary")
            continue
        if entry.get("from") is None:
            # No other host connects to this port, so there is nothing to test.
            continue
        number, protocol = entry.get("port"), entry.get("protocol")
        if not isinstance(number, int) or isinstance(number, bool) or not 0 < number < 65536:
            mistakes.append(f"{where}.port is {show(number)}; it must be a number from 1 to 65535")
        if protocol not in (TCP, UDP):
            mistakes.append(f"{where}.protocol is {show(protocol)}; it must be tcp or udp")
        mistakes += [
            f"{where}.{key} is {show(entry.get(key))}; it must be the name of a group"
            for key in ("on", "from")
            if not (isinstance(entry.get(key), str) and entry[key])
        ]
        if not mistakes:
            why = entry.get("why")
            why = why if isinstance(why, str) and why else "Kubernetes"
            ports.append(Port(entry["port"], str(protocol), entry["on"], entry["from"], why))
    if mistakes:
        raise PlanError(*mistakes)
    return ports


def offered(groups: frozenset[str], ports: Sequence[Port]) -> list[Port]:
    """Return the distinct ports that a host in these groups must listen on."""
    return _once(port for port in ports if port.on in groups)


def wanted(source: Peer, target: Peer, ports: Sequence[Port]) -> list[Port]:
    """Return the distinct ports on `target` that `source` must reach."""
    return _once(
        port for port in ports if port.on in target.groups and port.source in source.groups
    )


def _once(ports: Iterator[Port]) -> list[Port]:
    by_key: dict[tuple[str, int], Port] = {}
    for port in ports:
        by_key.setdefault(port.key, port)
    return list(by_key.values())


def hub_pairs(hubs: Sequence[str]) -> list[Pair]:
    """Return every ordered (source, target) pair of the given hosts."""
    return [(source, target) for source in hubs for target in hubs if source != target]


def worker_pairs(workers: Sequence[str], hubs: Sequence[str], neighbours: int) -> list[Pair]:
    """Return the (source, target) pairs that test the workers. `hubs` are the control plane and etcd hosts.

    Each worker is paired with `neighbours` hubs, assigned round-robin, in both directions. It also probes the next
    `neighbours` workers in a ring, so it is probed by as many hosts as it probes.
    """
    pairs: list[Pair] = []
    for place, worker in enumerate(workers):
        for step in range(min(neighbours, len(hubs))):
            hub = hubs[(place + step) % len(hubs)]
            pairs += [(worker, hub), (hub, worker)]
        pairs += [
            (worker, workers[(place + step) % len(workers)])
            for step in range(1, min(neighbours, len(workers) - 1) + 1)
        ]
    return pairs

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the hosts can reach each other's ports."""

from __future__ import annotations

import ipaddress
from collections.abc import Collection, Iterator, Sequence

from ansible_collections.k8n.cluster.plugins.module_utils._host.ruleset import Place
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    Problem,
    block,
    on_host,
)

from ..._text.words import some
from .. import firewall_commands
from ..model import BETWEEN, Check, Finding, Skipped, Stage, Unknown
from .measure import Measured
from .plan import UDP, Port

CHECKS = (
    Check(
        "port_blocked",
        "other hosts reach the ports that Kubernetes needs",
        "block",
        Stage.NETWORK,
        BETWEEN,
        fixed_by_prepare="firewall",
    ),
)
OPEN = "open"
_SAID = {
    "timeout": "no response, possibly because a firewall drops the packets",
    "refused": "connection refused, possibly by a firewall",
    "unreachable": "no route, as reported by a firewall or router",
    "silent": "the connection opens, but no data arrives",
    "closed": "the connection is closed without a response, possibly by a proxy or a host with the same address",
    "other": "something other than this host answers, such as a proxy or a host with the same address",
}
_MOST_PORTS = 8
# With more source addresses than this, a firewall command lists their networks instead.
_MOST_ADDRESSES = 4


def judge(name: str, measured: Measured, isolated_hosts: Collection[str]) -> Iterator[Finding]:
    """Yield the findings about blocked ports on the host `name`, whose test agent must have started.

    `isolated_hosts` are the hosts that could reach no other host (see cut_off()).
    """
    if not measured.ports:
        yield Skipped(
            "port_blocked",
            "The required ports are unknown, because Kubespray's settings list none.",
        )
        return
    if len(measured.peers) < 2:
        yield Skipped("port_blocked", "There is no other host.")
        return
    states = measured.listening[name]
    yield from _untested(states)
    if name in isolated_hosts:
        yield _cut_off(name, measured)
    # List the sources in inventory order, so that the message does not depend on which host responded first.
    tried = {
        source: measured.results[source, name]
        for source in measured.peers
        if (source, name) in measured.results and source not in isolated_hosts
    }
    usable = [port for port, state in states.items() if state == "listening"]
    if usable and not any(tried.values()):
        yield Unknown("port_blocked", "No other host could test this host's ports.")
    for result, blocked, sources in _blocked(tried):
        yield _problem(name, measured, result, blocked, sources)


def _untested(states: dict[Port, str]) -> Iterator[Finding]:
    denied = [port for port, state in states.items() if state == "denied"]
    if denied:
        yield Unknown(
            "port_blocked",
            f"{_labels(denied)} could not be tested: listening on a privileged port requires root, and the SSH user "
            "has no passwordless sudo.",
        )
    for port, state in states.items():
        if state not in ("listening", "denied", "in_use"):
            yield Unknown(
                "port_blocked", f"{port.label} could not be opened on this host: {state}."
            )
    taken = [port for port, state in states.items() if state == "in_use" and port.protocol == UDP]
    if taken:
        yield Skipped(
            "port_blocked",
            f"{_labels(taken)} is in use on this host, so it cannot be tested over UDP.",
        )


def cut_off(measured: Measured) -> set[str]:
    """Return the hosts that could not reach any port on any target, although other hosts reached those targets.

    The fault then lies with the returned host and not with its targets.
    """
    reached = {
        target
        for (_source, target), results in measured.results.items()
        if OPEN in results.values()
    }
    by_source: dict[str, list[tuple[str, bool]]] = {}
    for (source, target), results in measured.results.items():
        if results:
            by_source.setdefault(source, []).append((target, OPEN in results.values()))
    return {
        source
        for source, tried in by_source.items()
        if not any(success for _target, success in tried)
        and len([target for target, _success in tried if target in reached]) > 1
    }


def _cut_off(name: str, measured: Measured) -> Problem:
    targets = [target for source, target in measured.results if source == name]
    said = {
        result
        for (source, _target), results in measured.results.items()
        if source == name
        for result in results.values()
    }
    return block(
        "port_blocked",
        f"This host ({measured.addresses[name]}) cannot reach any port on {some(targets)}, although other hosts can: "
        f"{'; '.join(_say(each) for each in sorted(said))}.",
        f"Fix the routes of {name} and allow its connections to the other hosts in every firewall on the path.",
        commands=[
            on_host(line, purpose="To see the route and the rules")
            for line in (["ip", "route", "get", measured.addresses[targets[0]]], "nft list ruleset")
        ],
    )


def _blocked(tried: dict[str, dict[Port, str]]) -> Iterator[tuple[str, list[Port], list[str]]]:
    """Group the failed probes of one target host, and yield (kind of failure, ports, source hosts) for each group.

    Ports that failed in the same way from all hosts that tried them form one group, because they probably share a
    cause; not every source in that group tried every port. Other ports are grouped by their exact set of failing
    sources.
    """
    by_port: dict[Port, dict[str, str]] = {}
    for source, results in tried.items():
        for port, result in results.items():
            by_port.setdefault(port, {})[source] = result
    alike: dict[tuple[str, tuple[str, ...] | None], tuple[list[Port], dict[str, None]]] = {}
    for port, by_source in by_port.items():
        for result in dict.fromkeys(by_source.values()):
            if result == OPEN:
                continue
            sources = tuple(source for source, each in by_source.items() if each == result)
            of_all = len(sources) == len(by_source)
            ports, names = alike.setdefault((result, None if of_all else sources), ([], {}))
            ports.append(port)
            names.update(dict.fromkeys(sources))
    for (result, _sources), (ports, names) in alike.items():
        yield result, ports, list(names)


def _problem(
    name: str, measured: Measured, result: str, ports: list[Port], sources: list[str]
) -> Problem:
    fix, peer = Fix(_fix(name, measured, ports, sources)), measured.peers[name]
    if result == "refused" and peer.bind and peer.bind != peer.address:
        fix = Fix(
            f"Services such as etcd listen on ip ({peer.bind}), but other hosts connect to access_ip ({peer.address}). "
            f"Unless NAT translates one to the other, remove access_ip or make both equal. With NAT: {fix.text}",
            fix.commands,
        )
    return block(
        "port_blocked",
        f"{_labels(ports)} on this host ({measured.addresses[name]}) cannot be reached from {some(sources)}: "
        f"{_say(result)}.",
        fix,
    )


def _say(result: str) -> str:
    return _SAID.get(result, f"the error {result}")


def _labels(ports: Sequence[Port]) -> str:
    return some((port.label for port in ports), _MOST_PORTS)


def _fix(name: str, measured: Measured, ports: Sequence[Port], sources: Sequence[str]) -> str:
    """Return the fix, with firewall commands if the host has known rules that may block the ports."""
    keys = {port.key for port in ports}
    addresses = [measured.addresses[source] for source in sources]
    places = {
        place: None
        for key, place in measured.peers[name].drops
        if key in keys and firewall_commands.covers(place, addresses)
    }
    firewall = measured.greetings[name].firewall
    # No blocking rule is known, but a firewall is active. Its rules may have been unreadable without root, so suggest
    # commands for it anyway.
    if not places and firewall:
        places = {Place(firewall): None}
    origins = _origins(addresses)
    if not places:
        listed = ", ".join(f"{number}/{protocol}" for protocol, number in sorted(keys))
        return (
            f"Allow {listed} from {', '.join(origins)} to {measured.addresses[name]} in security groups, in routers "
            f"and firewalls on the path, and in the firewall of {name}. To find where, capture these ports on {name} "
            "with tcpdump during preflight: if the packets arrive, check its rules and its return route, otherwise the "
            "path."
        )
    return firewall_commands.fix(
        "Allow these ports in the host's firewall, and in any security group or router between the hosts.",
        places,
        (line for place in places for line in firewall_commands.commands(place, keys, origins)),
    )


def _origins(addresses: Sequence[str]) -> list[str]:
    """Return the addresses if there are few, or else their /24 or /64 networks."""
    if len(addresses) <= _MOST_ADDRESSES:
        return list(addresses)
    networks = (
        ipaddress.ip_network(f"{each}/{64 if ':' in each else 24}", strict=False)
        for each in addresses
    )
    return list(dict.fromkeys(map(str, networks)))

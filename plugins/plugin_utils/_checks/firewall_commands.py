# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Build the commands that allow traffic through a host's firewall: ufw, firewalld, iptables or nftables."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._host.packet import (
    FORWARD,
    IPIP,
    ip_version,
)
from ansible_collections.k8n.cluster.plugins.module_utils._host.ruleset import Place
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_host

from .firewall_flows import Flow

UFW, FIREWALLD, IPTABLES, NFTABLES = "ufw", "firewalld", "iptables", "nftables"
# A valid nft identifier. Names come from the host and end up in commands that the user runs, so they are validated.
_NAME = re.compile(r"[A-Za-z][\w./-]{0,127}")
_RELOAD = "firewall-cmd --reload"
_PERMANENT = "firewall-cmd --permanent"
_POLICY = "k8n-to-pods"
# The most ports in one command. It is the limit of iptables' multiport match, which ufw uses too.
_MAX_PORTS = 15


def covers(where: Place, addresses: Sequence[str]) -> bool:
    """Return whether the rules at `where` apply to the IP versions of these addresses."""
    versions = {"ip6" if ":" in each else "ip" for each in addresses}
    return where.tool in (UFW, FIREWALLD) or where.family == "inet" or versions == {where.family}


def place(entry: Mapping[str, Any]) -> Place | None:
    """Parse where a firewall rule is (its tool, table, chain or zone) from a host's report. Return None if invalid.

    `entry` comes from module_utils/_host/firewall.py.
    """
    words = [str(entry.get(key) or "") for key in Place._fields]
    known = words[0] in _COMMANDS and all(map(_NAME.fullmatch, words if words[-1] else words[:-1]))
    return Place(*words) if known else None


def fix(text: str, places: Iterable[Place], lines: Iterable[str]) -> Fix:
    """Return a fix with the deduplicated commands, and the steps that activate and persist the rules."""
    tools = dict.fromkeys(each.tool for each in places)
    return Fix(
        " ".join([text, *(_PERSIST[tool] for tool in tools if tool in _PERSIST)]),
        map(on_host, [*dict.fromkeys(lines), *([_RELOAD] if FIREWALLD in tools else [])]),
    )


def commands(
    where: Place, ports: Iterable[tuple[str, int]], sources: Sequence[str] = ()
) -> Iterator[str]:
    """Yield the commands that open `ports`, which are (protocol, number) pairs.

    `sources` are the addresses or networks to allow; empty means any source.
    """
    by_protocol: dict[str, list[str]] = {}
    for protocol, number in sorted(set(ports)):
        by_protocol.setdefault(protocol, []).append(str(number))
    for protocol, numbers in by_protocol.items():
        for at in range(0, len(numbers), _MAX_PORTS):
            yield from _COMMANDS[where.tool](
                where, protocol, numbers[at : at + _MAX_PORTS], sources
            )


def for_range(where: Place, flow: Flow) -> Iterator[str]:
    """Yield the commands that open the port range of `flow` to any source."""
    separator = ":" if where.tool in (UFW, IPTABLES) else "-"
    ports = f"{flow.port}{separator}{flow.last_port}" if flow.last_port > flow.port else flow.port
    yield from _COMMANDS[where.tool](where, flow.protocol, [str(ports)], ())


def for_pods(where: Place, flow: Flow) -> Iterator[str]:
    """Yield the firewall commands that allow `flow`, a connection to or from pods.

    They allow the whole pod subnet on all ports, because workloads can use any port.
    """
    pods = flow.source or flow.destination
    # Allow both directions when forwarding, because the chain may have no rule that accepts replies.
    directions = "sd" if flow.hook == FORWARD else "s"
    if where.tool == IPTABLES:
        yield from (f"{_iptables_insert(where)} -{each} {pods} -j ACCEPT" for each in directions)
    elif where.tool == NFTABLES:
        yield from (
            f"{_nft_insert(where)} {_family(pods)} {each}addr {pods} accept" for each in directions
        )
    elif where.tool == UFW and flow.source:
        yield from (f"ufw allow from {pods}", f"ufw route allow from {pods}")
    elif where.tool == UFW:
        yield f"ufw route allow to {pods}"
    else:
        # Trust traffic from the pod subnet. The policy below needs this too: firewalld 2 applies a policy only if the
        # source or the destination is bound to a zone.
        yield f"{_PERMANENT} --zone=trusted --add-source={pods}"
        if flow.source:
            return
        policy = f"{_PERMANENT} --policy={_POLICY}"
        yield f"{_PERMANENT} --get-policies | grep -qw {_POLICY} || {_PERMANENT} --new-policy={_POLICY}"
        yield f"{policy} --add-ingress-zone=ANY"
        yield f"{policy} --add-egress-zone=ANY"
        yield f"{policy} --add-rich-rule='rule family=ipv{flow.version} destination address={pods} accept'"


def _ufw(_where: Place, protocol: str, ports: list[str], sources: Sequence[str]) -> Iterator[str]:
    for source in sources or [""]:
        origin = f"from {source} " if source else ""
        yield f"ufw allow proto {protocol} {origin}to any port {','.join(ports)}"


def _firewalld(
    where: Place, protocol: str, ports: list[str], _sources: Sequence[str]
) -> Iterator[str]:
    zone = [f"--zone={where.zone}"] if where.zone else []
    added = [f"--add-port={port}/{protocol}" for port in ports]
    yield " ".join([_PERMANENT, *zone, *(["--add-protocol=4"] if protocol == IPIP else added)])


def _iptables(
    where: Place, protocol: str, ports: list[str], sources: Sequence[str]
) -> Iterator[str]:
    origin = f"-s {','.join(sources)} " if sources else ""
    yield f"{_iptables_insert(where)} {origin}-p {protocol} -m multiport --dports {','.join(ports)} -j ACCEPT"


def _nft(where: Place, protocol: str, ports: list[str], sources: Sequence[str]) -> Iterator[str]:
    # The nft set is in quotes because zsh rejects a bare closing brace.
    match = "meta l4proto 4" if protocol == IPIP else f"{protocol} dport '{{ {', '.join(ports)} }}'"
    for family in dict.fromkeys(map(_family, sources)) or [""]:
        listed = ", ".join(each for each in sources if _family(each) == family)
        origin = f"{family} saddr '{{ {listed} }}' " if family else ""
        yield f"{_nft_insert(where)} {origin}{match} accept"


def _iptables_insert(where: Place) -> str:
    return f"{'ip6tables' if where.family == 'ip6' else 'iptables'} -I {where.chain}"


def _nft_insert(where: Place) -> str:
    return f"nft insert rule {where.family} {where.table} {where.chain}"


def _family(cidr: str) -> str:
    return "ip6" if ip_version(cidr) == 6 else "ip"


_COMMANDS = {UFW: _ufw, FIREWALLD: _firewalld, IPTABLES: _iptables, NFTABLES: _nft}
# Advice on making the new rules permanent. It says to edit the files by hand, because saving the live ruleset would
# also store the rules of kube-proxy and the CNI plugin.
_PERSIST = {
    IPTABLES: "To keep the rules after a reboot, also add them to /etc/iptables/rules.v4 or rules.v6 (RHEL: "
    "/etc/sysconfig/iptables or ip6tables).",
    NFTABLES: "To keep the rules after a reboot, also add them to /etc/nftables.conf (RHEL: "
    "/etc/sysconfig/nftables.conf).",
}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""iptables' rules for incoming and forwarded packets, from `iptables-save` or `ip6tables-save`."""

from __future__ import annotations

import re
import shlex
from typing import Sequence

from .packet import FORWARD, INPUT, Packet, protocol_name
from .ruleset import ACCEPT, DROP, GOTO, JUMP, NOTHING, RETURN, Action, Chain, Place, Rule

_VERDICTS = {"ACCEPT": ACCEPT, "DROP": DROP, "REJECT": DROP, "RETURN": RETURN}
# Non-terminating targets: evaluation continues with the next rule.
_ASIDE = frozenset(
    {"LOG", "NFLOG", "ULOG", "MARK", "CONNMARK", "TRACE", "AUDIT", "CHECKSUM", "SET", "TCPMSS"}
)
_CHAIN = re.compile(r":(\S+) (\S+)")
_HOOKS = {"INPUT": INPUT, "FORWARD": FORWARD}
# The ipsets and the packet mark that kube-proxy's ACCEPT rules match, ahead of the host's own rules. They are
# recognized explicitly: as unknown matches they might accept any packet, and no drop on a running node would be
# reported as certain.
_HEALTH_CHECK_SETS = ("KUBE-HEALTH-CHECK-NODE-PORT", "KUBE-6-HEALTH-CHECK-NODE-PORT")
_MASQUERADE_MARK = "0x4000/0x4000"


def parse(text: str, version: int = 4) -> dict[str, Chain]:
    """Parse the chains of the filter table. INPUT and FORWARD are the base chains."""
    command, family = ("ip6tables", "ip6") if version == 6 else ("iptables", "ip")
    policies: dict[str, str] = {}
    rules: dict[str, list[Rule]] = {}
    table = ""
    for line in text.splitlines():
        chain = _CHAIN.match(line)
        if line.startswith("*"):
            table = line[1:].strip()
        elif table == "filter" and chain:
            policies[chain.group(1)] = chain.group(2)
        elif table == "filter" and line.startswith("-A "):
            name, rule = _rule(line)
            rules.setdefault(name, []).append(rule)
    return {
        name: Chain(
            f"chain {name} of {command}",
            Place("iptables", family, "filter", name),
            rules.get(name, []),
            _VERDICTS.get(policy, ACCEPT) if name in _HOOKS else None,
            _HOOKS.get(name, ""),
        )
        for name, policy in policies.items()
    }


def _rule(line: str) -> tuple[str, Rule]:
    try:
        words = shlex.split(line)
    except ValueError:
        words = line.split()
    name, rest = words[1], words[2:]
    at = next((i for i, word in enumerate(rest) if word in ("-j", "-g")), len(rest))
    matches, target = _options(rest[:at]), rest[at : at + 2]

    def act(packet: Packet) -> Action:
        fits = _fits(matches, packet)
        return Action(fits, NOTHING) if fits is False else _action(fits, target)

    return name, act


def _action(fits: bool | None, target: Sequence[str]) -> Action:
    if len(target) < 2 or target[1] in _ASIDE:
        return Action(fits, NOTHING)
    how, name = target
    if name in _VERDICTS:
        return Action(fits, _VERDICTS[name])
    # Treat any other target as a chain. If it is really an unknown iptables extension, ruleset.py finds no such chain
    # and handles that.
    return Action(fits, GOTO if how == "-g" else JUMP, name)


def _fits(options: Sequence[tuple[str, str, bool]], packet: Packet) -> bool | None:
    known = True
    for option, value, negated in options:
        one = _option(option, value, packet)
        if one is None:
            known = False
        elif one is negated:
            return False
    return True if known else None


def _options(words: Sequence[str]) -> list[tuple[str, str, bool]]:
    """Parse a rule's matches into (option, value, negated). The value is "" if there is none."""
    found = []
    negated = False
    for at, word in enumerate(words):
        if word == "!":
            negated = True
        elif word.startswith("-"):
            value = words[at + 1] if at + 1 < len(words) else ""
            found.append((word, "" if value.startswith("-") or value == "!" else value, negated))
            negated = False
    return found


def _option(option: str, value: str, packet: Packet) -> bool | None:
    """Return whether the packet matches an option, or None if that is unknown."""
    if option in ("-m", "--comment"):
        return True
    if option == "-p":
        return protocol_name(value) in (packet.protocol, "all")
    if option in ("--dport", "--dports"):
        return any(_in_range(packet.port, item) for item in value.split(","))
    if option in ("--ctstate", "--state"):
        states = value.split(",")
        return "NEW" in states or (packet.dnat and "DNAT" in states)
    if option in ("-i", "-o"):
        interface = packet.incoming if option == "-i" else packet.outgoing
        return interface.matches(f"{value[:-1]}*" if value.endswith("+") else value)
    if option in ("-s", "-d"):
        return (packet.source if option == "-s" else packet.destination).matches(value)
    if option == "--match-set" and value in _HEALTH_CHECK_SETS:
        return False
    if option == "--mark" and value == _MASQUERADE_MARK and packet.hook == FORWARD:
        return None if packet.dnat else False
    if option == "--dst-type":
        return ("LOCAL" if packet.hook == INPUT else "UNICAST") in value.split(",")
    if option == "--pkt-type":
        return value == "unicast"
    return None


def _in_range(port: int, text: str) -> bool:
    low, colon, high = text.partition(":")
    try:
        return int(low or 0) <= port <= int((high or 65535) if colon else low)
    except ValueError:
        # The value is not a number, but a service name. iptables-save never prints those, so treat it as no match.
        return False

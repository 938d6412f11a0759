# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Evaluate firewall rules for the first packet of a connection from another host or a pod.

Some values, such as the sender's address, are unknown here. A rule therefore matches, does not match, or may match, and
a drop is reported as certain only if it happens in every case.
"""

from __future__ import annotations

from typing import Callable, Mapping, NamedTuple, Sequence

from .packet import Packet

ACCEPT, DROP, JUMP, GOTO, RETURN = "accept", "drop", "jump", "goto", "return"
# The verdicts of a rule with no effect, such as a counter, and of a rule whose effect is unknown.
NOTHING, ANYTHING = "nothing", "anything"
# The limit on nested jumps between chains. Real rulesets nest only a few levels deep, and the kernel rejects loops.
_MAX_DEPTH = 16


class Action(NamedTuple):
    """A rule's effect on a packet. `fits` is None if the match is unknown. `target` is the chain to jump to."""

    fits: bool | None
    verdict: str
    target: str = ""


Rule = Callable[[Packet], Action]


class Place(NamedTuple):
    """The location of a base chain in nftables or iptables. For ufw and firewalld, `tool` alone identifies it."""

    tool: str
    family: str = ""
    table: str = ""
    chain: str = ""
    # The firewalld zone that handles the packet, if known.
    zone: str = ""


class Chain(NamedTuple):
    """A chain of rules. `policy` is None unless it is a base chain. `name` is for display."""

    name: str
    place: Place
    rules: Sequence[Rule]
    policy: str | None = None
    hook: str = ""


class Drop(NamedTuple):
    """A possible drop or reject of a packet.

    `by` describes the cause for display, and `place` is the base chain. `sure` is false if some packets to that port
    may pass. `by_policy` is true if the packet can reach the end of the chain, where an appended rule would accept it.
    `visited` has the keys of the chains that the packet may enter.
    """

    by: str
    place: Place
    sure: bool
    by_policy: bool
    visited: tuple[str, ...]


class _Outcome(NamedTuple):
    """The possible verdicts of a chain, and the name of the last chain that dropped the packet."""

    verdicts: frozenset[str]
    dropped_by: str


def drops(packet: Packet, chains: Mapping[str, Chain]) -> list[Drop]:
    """Return a Drop for each base chain that may drop the packet. A packet must pass all base chains."""
    known: dict[str, _Outcome] = {}
    found = []
    for chain in chains.values():
        if chain.policy is None or chain.hook != packet.hook:
            continue
        outcome = _walk(packet, chain, chains, known, 0)
        verdicts = outcome.verdicts - {NOTHING}
        by = outcome.dropped_by
        if NOTHING in outcome.verdicts:
            verdicts |= {chain.policy}
            by = f"{chain.name}, whose policy is {chain.policy}" if chain.policy == DROP else by
        if DROP in verdicts:
            by_policy = NOTHING in outcome.verdicts
            found.append(Drop(by, chain.place, verdicts == {DROP}, by_policy, tuple(known)))
    return found


def _walk(
    packet: Packet,
    chain: Chain,
    chains: Mapping[str, Chain],
    known: dict[str, _Outcome],
    depth: int,
) -> _Outcome:
    """Evaluate a chain for the packet. `known` caches the outcomes of chains that were already evaluated."""
    verdicts: set[str] = set()
    by = ""
    for rule in chain.rules:
        action = rule(packet)
        if action.fits is False or action.verdict == NOTHING:
            continue
        if action.verdict == DROP:
            by = chain.name
            outcome = _Outcome(frozenset({DROP}), by)
        elif action.verdict in (JUMP, GOTO):
            target = chains.get(action.target)
            if target is None or depth >= _MAX_DEPTH:
                outcome = _Outcome(frozenset({ANYTHING}), by)
            else:
                if action.target not in known:
                    known[action.target] = _walk(packet, target, chains, known, depth + 1)
                outcome = known[action.target]
                by = outcome.dropped_by or by
        elif action.verdict == RETURN:
            outcome = _Outcome(frozenset({NOTHING}), by)
        else:
            outcome = _Outcome(frozenset({action.verdict}), by)
        # After a return from a jump, evaluation continues with the next rule.
        goes_on = action.verdict == JUMP and NOTHING in outcome.verdicts
        verdicts |= outcome.verdicts - {NOTHING} if goes_on else outcome.verdicts
        if action.fits and not goes_on:
            return _Outcome(frozenset(verdicts), by)
    return _Outcome(frozenset(verdicts | {NOTHING}), by)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""nftables' rules, from `nft -j list ruleset`."""

from __future__ import annotations

import json
from typing import Any, Mapping, NamedTuple, Sequence

from .packet import FORWARD, INPUT, Address, Interface, Packet, protocol_name
from .ruleset import (
    ACCEPT,
    ANYTHING,
    DROP,
    GOTO,
    JUMP,
    NOTHING,
    RETURN,
    Action,
    Chain,
    Place,
    Rule,
)

_VERDICTS = {"accept": ACCEPT, "drop": DROP, "reject": DROP, "return": RETURN, "continue": NOTHING}
# Statements that neither match packets nor give a verdict.
_ASIDE = frozenset({"counter", "log", "mangle", "comment", "notrack"})
_FAMILY = {4: "ip", 6: "ip6"}
# A set with more addresses than this is probably a blocklist, and would take seconds to compare. Whether it matches is
# reported as unknown.
_MAX_ADDRESSES = 1000


class _Never:
    """Marker for a field that the packet does not have, and that therefore never matches."""


_NEVER = _Never()


class _Table(NamedTuple):
    """An nftables table. `sets` maps each set name to its elements, or to None if the set is dynamic."""

    key: str
    sets: Mapping[str, Sequence[Any] | None]


def parse(text: str, version: int = 4) -> dict[str, Chain] | None:
    """Parse the chains for this IP version. Return None if `text` is not a ruleset."""
    try:
        items = json.loads(text)["nftables"]
    except (ValueError, KeyError, TypeError):
        return None
    if not isinstance(items, list):
        return None
    families = (_FAMILY[version], "inet")
    tables: dict[str, dict[str, Sequence[Any] | None]] = {}
    for item in [*_named(items, "set", families), *_named(items, "map", families)]:
        tables.setdefault(_table_key(item), {})[str(item.get("name"))] = _elements(item)
    rules: dict[tuple[str, Any], list[list[Any]]] = {}
    for item in _named(items, "rule", families):
        if isinstance(item.get("expr"), list):
            rules.setdefault((_table_key(item), item.get("chain")), []).append(item["expr"])
    found = {}
    for chain in _named(items, "chain", families):
        table = _table_key(chain)
        own = _Table(table, tables.get(table, {}))
        found[f"{table} {chain.get('name')}"] = Chain(
            f"chain {chain.get('name')} of nftables' table {table}",
            Place("nftables", *(str(chain.get(key)) for key in ("family", "table", "name"))),
            [_rule(rule, own) for rule in rules.get((table, chain.get("name")), ())],
            str(chain.get("policy", "accept"))
            if chain.get("hook") in (INPUT, FORWARD) and chain.get("type") == "filter"
            else None,
            str(chain.get("hook", "")),
        )
    return found


def _named(items: list[Any], kind: str, families: Sequence[str]) -> list[dict[str, Any]]:
    found = (item.get(kind) for item in items if isinstance(item, dict))
    return [item for item in found if isinstance(item, dict) and item.get("family") in families]


def _table_key(item: Mapping[str, Any]) -> str:
    return f"{item.get('family')} {item.get('table')}"


def _elements(item: Mapping[str, Any]) -> Sequence[Any] | None:
    if {"dynamic", "timeout"}.intersection(item.get("flags") or ()):
        return None
    return item.get("elem") or []


def _rule(statements: list[Any], table: _Table) -> Rule:
    def act(packet: Packet) -> Action:
        fits: bool | None = True
        verdict = NOTHING
        for statement in statements:
            kind, value = next(iter(statement.items()))
            if kind in _ASIDE:
                continue
            if kind == "match":
                one = _match(value, packet, table)
                if one is False:
                    return Action(False, NOTHING)
                fits = fits and one
            elif kind == "vmap":
                return _vmap(value, packet, table, fits)
            elif kind in ("jump", "goto", *_VERDICTS):
                return _decided(kind, value, fits, table)
            elif kind == "limit":
                fits = None
            else:
                # An unknown statement, such as a queue, or an iptables extension that nft does not print in detail.
                fits, verdict = None, ANYTHING
        return Action(fits, verdict)

    return act


def _decided(kind: str, value: Any, fits: bool | None, table: _Table) -> Action:
    if kind in ("jump", "goto"):
        verdict = JUMP if kind == "jump" else GOTO
        return Action(fits, verdict, f"{table.key} {value.get('target')}")
    return Action(fits, _VERDICTS[kind])


def _vmap(value: Mapping[str, Any], packet: Packet, table: _Table, fits: bool | None) -> Action:
    data = value["data"]
    pairs = table.sets.get(data[1:]) if isinstance(data, str) else data.get("set")
    left = _left(value["key"], packet)
    if pairs is None or left is None:
        return Action(None, ANYTHING)
    for key, verdict in pairs:
        equal = _equal(left, key, table)
        if equal is None:
            return Action(None, ANYTHING)
        if equal:
            kind, target = next(iter(verdict.items()))
            return _decided(kind, target, fits, table)
    return Action(False, NOTHING)


def _match(value: Mapping[str, Any], packet: Packet, table: _Table) -> bool | None:
    left = _left(value["left"], packet)
    if left is _NEVER:
        return False
    if left is None or value["op"] not in ("==", "!=", "in"):
        return None
    equal = _equal(left, value["right"], table)
    return equal if equal is None or value["op"] != "!=" else not equal


def _left(left: Any, packet: Packet) -> Any:
    """Return the packet's value for the left side of a match: None if unknown, _NEVER if it has no such field."""
    kind, value = next(iter(left.items())) if isinstance(left, dict) and left else ("", {})
    if kind == "meta":
        return {
            "iifname": packet.incoming,
            "iif": packet.incoming,
            "oifname": packet.outgoing,
            "oif": packet.outgoing,
            "l4proto": packet.protocol,
            "nfproto": f"ipv{packet.version}",
            "protocol": _FAMILY[packet.version],
            "pkttype": "host",
        }.get(str(value.get("key")))
    if kind == "payload":
        return _payload(value, packet)
    if kind == "ct":
        status = "dnat" if packet.dnat else "none"
        return {"state": "new", "status": status}.get(str(value.get("key")))
    if kind == "fib" and value.get("result") == "type" and value.get("flags") == ["daddr"]:
        return "local" if packet.hook == INPUT else "unicast"
    return None


def _payload(value: Mapping[str, Any], packet: Packet) -> Any:
    protocol, field = value.get("protocol"), value.get("field")
    if protocol == _FAMILY[packet.version]:
        return {
            "protocol": packet.protocol,
            "nexthdr": packet.protocol,
            "saddr": packet.source,
            "daddr": packet.destination,
        }.get(str(field))
    if protocol == "ether":
        return None
    if protocol in (packet.protocol, "th"):
        return packet.port if field == "dport" else None
    # A field of another protocol or IP version never matches. A raw payload match names no protocol, so it is unknown.
    return None if protocol is None else _NEVER


def _equal(left: Any, right: Any, table: _Table) -> bool | None:
    """Return whether `left` equals `right` or is in that set or range. None if unknown."""
    if isinstance(right, str) and right.startswith("@"):
        right = table.sets.get(right[1:])
        if right is None:
            return None
    if isinstance(right, dict) and "elem" in right:
        right = right["elem"].get("val")
    if isinstance(right, dict):
        if "set" in right:
            right = right["set"]
        elif "prefix" in right and isinstance(left, Address):
            right = f"{right['prefix']['addr']}/{right['prefix']['len']}"
        elif "range" in right:
            low, high = right["range"]
            numbers = all(isinstance(number, int) for number in (left, low, high))
            return low <= left <= high if numbers else None
        else:
            return None
    if isinstance(right, list):
        if isinstance(left, Address) and len(right) > _MAX_ADDRESSES:
            return None
        each = [_equal(left, item, table) for item in right]
        return True if True in each else (None if None in each else False)
    if isinstance(left, (Address, Interface)):
        return left.matches(str(right))
    return left in (right, protocol_name(right))

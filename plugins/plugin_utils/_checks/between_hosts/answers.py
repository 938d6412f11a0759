# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Validate and parse the responses of the network test agents. A host may be broken or hostile."""

from __future__ import annotations

import ipaddress
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..._text import outside

_LONGEST_WORD = 40
_LONGEST_REASON = 200
# The upper bound for a plausible Unix time or round-trip time, in seconds.
_MOST_SECONDS = 1e11
FIREWALLS = ("ufw", "firewalld")


class AgentError(Exception):
    """A host's agent failed to start or stopped working. The message gives the reason."""


@dataclass(frozen=True)
class Greeting:
    """An agent's first message. `address` is the source address of the host's default route."""

    address: str | None
    firewall: str | None
    root: bool


@dataclass(frozen=True)
class Listening:
    """An agent's response to the command `listen`.

    `states` has the state of each requested port, in order. The spare ports are two additional listeners on ports that
    the kernel chose, for latency and MTU tests; each is 0 if it could not be opened.
    """

    states: tuple[str, ...]
    spare_tcp: int
    spare_udp: int


@dataclass(frozen=True)
class Mtu:
    """MTU measurements in bytes: the MTU of the outgoing interface, and the largest packet that arrived."""

    interface: int | None
    largest: int | None


@dataclass(frozen=True)
class Probed:
    """The results for one target: the state of each port in order, round-trip times in seconds, and the path MTU."""

    ports: tuple[str, ...]
    round_trips: tuple[float, ...]
    mtu: Mtu | None


def decode(line: bytes) -> Mapping[str, Any]:
    """Parse an agent's line as a JSON object. Raises AgentError if it is invalid or reports an error."""
    try:
        answer = json.loads(line)
    except (ValueError, RecursionError):
        answer = None
    if not isinstance(answer, dict):
        raise AgentError(f"the host returned an unexpected response: {shown(line)}")
    if "error" in answer:
        raise AgentError(f"the network test agent failed: {shown(str(answer['error']).encode())}")
    return answer


def shown(said: bytes) -> str:
    """Return host output as printable, truncated text for a message."""
    text = "".join(filter(str.isprintable, said.decode("utf-8", errors="replace"))).strip()
    return text[:_LONGEST_REASON].rstrip(".") or "no printable output"


def greeting(answer: Mapping[str, Any]) -> Greeting:
    """Parse an agent's first message."""
    firewall = answer.get("firewall")
    return Greeting(
        host_address(answer.get("address")),
        firewall if firewall in FIREWALLS else None,
        answer.get("root") is True,
    )


def host_address(value: Any) -> str | None:
    """Return `value` as a normalized IP address if other hosts could connect to it, else None."""
    known = outside.address(value)
    if known is None:
        return None
    address = ipaddress.ip_address(known)
    special = address.is_loopback or address.is_multicast or address.is_unspecified
    return None if special else str(address)


def clock(answer: Mapping[str, Any]) -> float:
    """Parse the response to `time`: the host's Unix time."""
    return _number(answer.get("time"))


def listening(answer: Mapping[str, Any], count: int) -> Listening:
    """Parse the response to a `listen` command with `count` ports."""
    spare = answer.get("spare")
    if not isinstance(spare, Mapping):
        raise _strange()
    return Listening(
        tuple(_word(each) for each in _list(answer.get("ports"), count)),
        _size(spare.get("tcp")) or 0,
        _size(spare.get("udp")) or 0,
    )


def probed(answer: Mapping[str, Any], counts: Sequence[int]) -> list[Probed]:
    """Parse the response to `probe`. `counts` has the number of ports of each target."""
    return [
        _target(each, count)
        for each, count in zip(_list(answer.get("targets"), len(counts)), counts, strict=True)
    ]


def _target(answer: Any, count: int) -> Probed:
    if not isinstance(answer, Mapping):
        raise _strange()
    times, mtu = answer.get("rtt"), answer.get("mtu")
    return Probed(
        tuple(_word(each) for each in _list(answer.get("ports"), count)),
        tuple(_number(each) for each in times[:100]) if isinstance(times, list) else (),
        Mtu(_size(mtu.get("interface")), _size(mtu.get("largest")))
        if isinstance(mtu, Mapping)
        else None,
    )


def _list(value: Any, count: int) -> list[Any]:
    if not isinstance(value, list) or len(value) != count:
        raise _strange()
    return value


def _word(value: Any) -> str:
    if not isinstance(value, str) or not value.isidentifier() or len(value) > _LONGEST_WORD:
        raise _strange()
    return value


def _number(value: Any) -> float:
    # The range test also rejects NaN, for which every comparison is false.
    if (
        isinstance(value, bool)
        or not isinstance(value, (int, float))
        or not 0 <= value < _MOST_SECONDS
    ):
        raise _strange()
    return float(value)


def _size(value: Any) -> int | None:
    if value is None:
        return None
    if isinstance(value, bool) or not isinstance(value, int) or not 0 <= value < 65536:
        raise _strange()
    return value


def _strange() -> AgentError:
    return AgentError("the host returned an unexpected response")

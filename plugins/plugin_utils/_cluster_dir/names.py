# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Resolve hosts that are given by name only. Their addresses are looked up once and stored in the inventory."""

from __future__ import annotations

import ipaddress
import socket
from collections.abc import Callable, Sequence
from typing import Any

from .._inventory.entries import EntryError, parse_entry
from .._inventory.items import split_words
from .._inventory.mapping import is_dns_name
from .mistakes import InitError

VARIABLE = "k8n_nodes"
LookUp = Callable[[str], "list[str]"]


def is_name(word: str) -> bool:
    """Return whether the word is a bare host name, without an address."""
    try:
        return parse_entry(word).first is None and is_dns_name(word)
    except EntryError:
        return False


def look_up(name: str) -> list[str]:
    """Resolve a name on the control node, and return IPv4 addresses before IPv6. Raises OSError."""
    found = socket.getaddrinfo(name, None, type=socket.SOCK_STREAM)
    addresses = dict.fromkeys(str(each[4][0]).partition("%")[0] for each in found)
    return sorted(addresses, key=lambda address: (":" in address, ipaddress.ip_address(address)))


def resolved(entries: Sequence[Any], ask: LookUp = look_up) -> list[Any]:
    """Return the entries with each bare name replaced by a mapping that includes its address.

    The cluster identifies a host by its address, which must not change when DNS does. Raises InitError with every name
    that cannot be resolved.
    """
    found: list[Any] = []
    mistakes: list[str] = []
    for entry in entries:
        words = split_words(entry) if isinstance(entry, str) and "{{" not in entry else []
        if not any(is_name(word) for word in words):
            found.append(entry)
            continue
        for word in words:
            try:
                found.append(_host(word, ask) if is_name(word) else word)
            except InitError as exc:
                mistakes += exc.mistakes
    if mistakes:
        raise InitError(*mistakes)
    return found


def _host(name: str, ask: LookUp) -> dict[str, str]:
    item = f"""-e '{{"{VARIABLE}": ["{name},10.10.1.2"]}}'"""
    try:
        addresses = ask(name)
    except OSError as exc:
        raise InitError(
            f"{VARIABLE}: {name!r} is not an address, and the control node cannot resolve it: "
            f"{exc.strerror or exc}. Pass the name and address as a list item, {item}."
        ) from exc
    first = [address for address in addresses if (":" in address) == (":" in addresses[0])]
    if len(first) != 1:
        raise InitError(
            f"{VARIABLE}: the name {name!r} has the addresses {', '.join(first)}. Choose one and pass it "
            f"as a list item, {item}."
        )
    key = "ip6" if ":" in first[0] else "ip"
    return {"name": name.lower(), key: first[0], "ansible_host": name}

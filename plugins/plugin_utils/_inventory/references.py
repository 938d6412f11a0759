# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterable, Mapping, Sequence
from types import MappingProxyType

from .._text.outside import show
from .._text.words import did_you_mean
from .entries import Address, EntryError, parse_address, parse_entry
from .items import Item
from .mistakes import Mistakes
from .node import Node
from .sources import read_items

# The maximum number of "did you mean" hints. Each compares a word with every address and name, which takes about a
# second for 100,000 hosts.
_SUGGESTIONS = 10
# Additional address keys in a mapping that refers to a host. If they are given, they must belong to that same host.
_OTHER_ADDRESSES = ("ip6", "access_ip", "access_ip6")


class Directory:
    """Finds nodes by address, range, network or name, each in logarithmic time."""

    def __init__(self, nodes: Sequence[Node], names_of: Callable[[Node], Iterable[str]]) -> None:
        self._nodes = nodes
        self._names_of = names_of
        self._addresses: dict[int, list[tuple[int, int]]] = {}
        self._names: dict[str, set[int]] | None = None
        self._suggestions = _SUGGESTIONS

    def find(self, item: Item) -> list[int]:
        """Return the positions of the nodes that an entry refers to, in list order. Raises EntryError."""
        if isinstance(item.value, Mapping):
            return self._find_mapping(item.value)
        entry = parse_entry(item.value)
        if entry.first is not None and entry.last is not None:
            positions = self._by_address(entry.first, entry.last)
            self._check_binding(
                positions,
                [entry.name] if entry.name is not None else [],
                [entry.access] if entry.access is not None else [],
                f"{show(item.value)}: a comma joins the fields of one host; use a space"
                " between two hosts",
            )
            return positions
        return self._by_name(item.value)

    def suggest(self, item: Item) -> str:
        """Return a "did you mean" hint with the closest address or name. Only the first few calls return one."""
        if self._suggestions == 0:
            return ""
        self._suggestions -= 1
        known = [str(address) for node in self._nodes for address in node.addresses]
        return did_you_mean(item.value, [*known, *self._name_index()])

    def _find_mapping(self, value: Mapping[object, object]) -> list[int]:
        for key in ("ip", "ip6", "name"):
            text = value.get(key)
            if isinstance(text, str):
                positions = self.find(Item("", text))
                self._check_binding(
                    positions,
                    [name for name in [value.get("name")] if isinstance(name, str)],
                    [
                        parse_address(other)
                        for other in map(value.get, _OTHER_ADDRESSES)
                        if isinstance(other, str)
                    ],
                    f"{show(dict(value))}: a mapping describes only one host; use two"
                    " items for two hosts",
                )
                return positions
        raise EntryError(f"{show(dict(value))} needs ip or name to identify the host")

    def _check_binding(
        self,
        positions: Sequence[int],
        names: Iterable[str],
        addresses: Iterable[Address],
        message: str,
    ) -> None:
        """Raise EntryError unless one of the nodes at `positions` has all of `names` and `addresses`.

        This rejects an entry that mixes the name of one host with the address of another. Empty `positions` pass.
        """
        names, addresses = set(names), set(addresses)
        if not positions or not (names or addresses):
            return
        for node in (self._nodes[position] for position in positions):
            if names <= set(self._names_of(node)) and addresses <= set(node.addresses):
                return
        raise EntryError(message)

    def _by_address(self, first: Address, last: Address) -> list[int]:
        version = first.version
        if version not in self._addresses:
            self._addresses[version] = sorted(
                (int(address), position)
                for position, node in enumerate(self._nodes)
                for address in node.addresses
                if address.version == version
            )
        index = self._addresses[version]
        begin = bisect_left(index, (int(first), -1))
        end = bisect_right(index, (int(last), len(self._nodes)))
        return sorted({position for _number, position in index[begin:end]})

    def _by_name(self, name: str) -> list[int]:
        found = self._name_index().get(name, set())
        if len(found) > 1:
            raise EntryError(f"{show(name)} matches {len(found)} hosts; use the address instead")
        return list(found)

    def _name_index(self) -> dict[str, set[int]]:
        if self._names is None:
            self._names = {}
            for position, node in enumerate(self._nodes):
                for name in self._names_of(node):
                    self._names.setdefault(name, set()).add(position)
        return self._names


def find_all(
    value: object,
    option: str,
    directory: Directory,
    mistakes: Mistakes,
    excluded: Mapping[int, str] = MappingProxyType({}),
) -> dict[int, str]:
    """Find the nodes that an option such as `etcd` lists. Return {position in the node list: location of the entry}.

    `excluded` has the same form, for the nodes that the `exclude` option lists.
    """
    before = len(mistakes)
    found: dict[int, str] = {}
    for item in read_items(value, option, mistakes):
        try:
            positions = directory.find(item)
            if not positions:
                raise EntryError(
                    f"no host in the list has the address or name {show(item.value)}"
                    f"{directory.suggest(item)}"
                )
            left = [position for position in positions if position not in excluded]
            if not left:
                raise EntryError(
                    f"{show(item.value)} is excluded by {excluded[positions[0]]}; remove one of"
                    " the two entries"
                )
            for position in left:
                if position in found and option != "exclude":
                    raise EntryError(
                        f"{show(item.value)} is the same host as {found[position]}; list it once"
                    )
                found.setdefault(position, item.place)
        except EntryError as e:
            mistakes.add(item.place, str(e))
    if not found and len(mistakes) == before and option != "exclude":
        mistakes.add(option, "the list is empty; write at least one host, or a count")
    return found

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

from __future__ import annotations

from collections.abc import Mapping
from types import MappingProxyType
from typing import NamedTuple

from .entries import Address, EntryError, parse_address


def _block(first: str, last: str, label: str) -> tuple[int, int, str]:
    return int(parse_address(first)), int(parse_address(last)), label


# Address ranges that a cluster host cannot use, stored as integers for speed.
_UNUSABLE = {
    4: (
        _block("0.0.0.0", "0.255.255.255", "an unspecified address"),
        _block("127.0.0.0", "127.255.255.255", "a loopback address"),
        _block("169.254.0.0", "169.254.255.255", "a link-local address"),
        _block("224.0.0.0", "239.255.255.255", "a multicast address"),
        _block("255.255.255.255", "255.255.255.255", "the broadcast address"),
    ),
    6: (
        _block("::", "::", "an unspecified address"),
        _block("::1", "::1", "a loopback address"),
        _block("fe80::", "febf:ffff:ffff:ffff:ffff:ffff:ffff:ffff", "a link-local address"),
        _block("ff00::", "ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff", "a multicast address"),
    ),
}


class Node(NamedTuple):
    """One host from the node list, before roles are assigned. It has `ip`, `ip6` or both."""

    # The 1-based position in the list, before exclusions.
    number: int
    place: str
    name: str | None
    ip: Address | None
    access_ip: Address | None
    ip6: Address | None = None
    access_ip6: Address | None = None
    ansible_host: str | None = None
    variables: Mapping[str, object] = MappingProxyType({})
    # True if the node comes from a CIDR entry, which already excludes the network and broadcast addresses.
    inside: bool = False

    @property
    def own(self) -> list[Address]:
        """The addresses on the host's interfaces (`ip` and `ip6`), without its access addresses."""
        return [address for address in (self.ip, self.ip6) if address is not None]

    @property
    def primary(self) -> Address:
        return self.own[0]

    @property
    def addresses(self) -> list[Address]:
        """All addresses without duplicates: `ip` and `ip6` first, then `access_ip` and `access_ip6`."""
        found = self.own
        for address in (self.access_ip, self.access_ip6):
            if address is not None and address not in found:
                found.append(address)
        return found


def check_usable(first: Address, last: Address) -> None:
    """Raise EntryError if the range from `first` to `last` contains an address that a host cannot use."""
    low, high = int(first), int(last)
    for begin, end, label in _UNUSABLE[first.version]:
        if low <= end and high >= begin:
            bad = first if low >= begin else type(first)(begin)
            raise EntryError(
                f"'{bad}' is {label}; expected an address that every host of the cluster can reach"
            )

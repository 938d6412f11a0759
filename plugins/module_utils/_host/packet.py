# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Model the first packet of a cluster connection, for testing it against firewall rules.

Some fields, such as the exact source address, are unknown before the cluster exists. A comparison with a rule returns
None if its result depends on them.
"""

from __future__ import annotations

import fnmatch
import ipaddress
from functools import lru_cache
from typing import NamedTuple

INPUT, FORWARD = "input", "forward"
IPIP = "ipencap"
# Maps the other spellings of a protocol to one name. iptables and nft print either its number or its name in
# /etc/protocols, which varies between distributions.
_PROTOCOLS = {"4": IPIP, "ipv4": IPIP, "6": "tcp", "17": "udp"}
_NOT_ROUTED = ("127.0.0.0/8", "224.0.0.0/3", "::1", "fe80::/10", "ff00::/8")
_OTHER_BRIDGES = ("docker", "virbr", "podman")


class Address(NamedTuple):
    """An unknown address in `subnet` or, if that is empty, any unicast address outside `excluded`."""

    subnet: str = ""
    excluded: tuple[str, ...] = ()

    def matches(self, cidr: str) -> bool | None:
        try:
            if self.subnet:
                if _contains(cidr, self.subnet):
                    return True
                return None if _contains(self.subnet, cidr) else False
            if any(_contains(each, cidr) for each in (*self.excluded, *_NOT_ROUTED)):
                return False
        except ValueError:
            return None
        return True if cidr.endswith("/0") else None


class Interface(NamedTuple):
    """A network interface.

    If `name` is None, it stands for any interface of the CNI plugin: its name is unknown, but is not one of `uplinks`.
    """

    name: str | None
    uplinks: tuple[str, ...] = ()

    def matches(self, pattern: str) -> bool | None:
        if self.name is not None or pattern == "*":
            return fnmatch.fnmatchcase(self.name or "", pattern)
        if pattern in ("lo", *self.uplinks) or pattern.startswith(_OTHER_BRIDGES):
            return False
        return None


class Packet(NamedTuple):
    """A packet at the input or forward hook. `dnat` is true if kube-proxy has rewritten its destination."""

    protocol: str
    port: int
    hook: str
    source: Address
    destination: Address
    incoming: Interface
    outgoing: Interface
    version: int
    dnat: bool


def protocol_name(printed: object) -> str:
    """Convert a protocol number or name from a firewall rule to the name that Packet uses."""
    return _PROTOCOLS.get(str(printed), str(printed))


def ip_version(cidr: str) -> int:
    """4 or 6, for a valid address or subnet."""
    return 6 if ":" in cidr else 4


def _contains(outer: str, inner: str) -> bool:
    (first, last), (low, high) = _bounds(outer), _bounds(inner)
    return ip_version(outer) == ip_version(inner) and first <= low and high <= last


@lru_cache(maxsize=None)
def _bounds(cidr: str) -> tuple[int, int]:
    network = ipaddress.ip_network(cidr, strict=False)
    return int(network.network_address), int(network.broadcast_address)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The pod and service networks of a cluster."""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping
from functools import lru_cache
from typing import Any, NamedTuple, Union

from .names import texts

Network = Union[ipaddress.IPv4Network, ipaddress.IPv6Network]


class Wanted(NamedTuple):
    """A pod or service network, which no host network may overlap."""

    check: str
    what: str  # "pod" or "service"
    variable: str
    network: Network


def read(settings: Mapping[str, Any] | None) -> list[Wanted]:
    """Return the valid pod and service networks from the "network" value of kubespray_settings."""
    given = settings if isinstance(settings, Mapping) else {}
    kinds = (
        ("pods", "pod_network_overlap", "pod", "kube_pods_subnet"),
        ("services", "service_network_overlap", "service", "kube_service_addresses"),
    )
    return [
        Wanted(check, what, variable + ("" if network.version == 4 else "_ipv6"), network)
        for key, check, what, variable in kinds
        for network in map(parse, texts(given.get(key) or ()))
        if network
    ]


@lru_cache(maxsize=65536)
def parse(text: str) -> Network | None:
    """Parse an address or CIDR as a network. Return None if it is invalid."""
    try:
        return ipaddress.ip_network(text, strict=False)
    except ValueError:
        return None


def overlaps(one: Network, other: Network) -> bool:
    """Return whether the networks overlap. Networks of different IP versions never do."""
    return one.version == other.version and one.overlaps(other)


def holds(larger: Network, smaller: Network) -> bool:
    """Return whether `smaller` is a proper subnet of `larger`."""
    return (
        larger.version == smaller.version
        and larger.prefixlen < smaller.prefixlen
        and larger.overlaps(smaller)
    )

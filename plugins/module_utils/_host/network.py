# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The addresses and routes of the host, as `ip` prints them."""

from __future__ import annotations

import ipaddress
import json
import re
from typing import Any, Mapping, NamedTuple

from .output import output

_TIMEOUT_SECONDS = 2.0
_MAX_INTERFACES, _MAX_ADDRESSES, _MAX_ROUTES = 40, 16, 80
# Interfaces to ignore on a live cluster: one veth per pod, and the dummy interfaces with Service addresses.
_OF_PODS = re.compile(r"(cali|lxc|veth|tap)[0-9a-f]{6,}$|kube-ipvs0$|nodelocaldns$")
# The addresses that Ansible's setup module looks up in the routing table to find a host's default addresses. No packet
# is sent to them.
_DESTINATIONS = {"ipv4": "8.8.8.8", "ipv6": "2404:6800:400a:800::1012"}
# Calico installs routes through BIRD, or through Felix with protocol number 80.
_CALICO_PROTOCOLS = ("bird", "12", "80")


class _Default(NamedTuple):
    metric: int
    to: str
    via: str | None
    dev: str | None


def collect(_wants: Mapping[str, Any]) -> dict[str, Any]:
    """Return the interfaces, routes and default route (IPv4 if there is one, else IPv6); see parse().

    "sources" has the addresses of the facts ansible_default_ipv4 and ansible_default_ipv6.
    """
    found = parse(
        output(["ip", "-j", "address", "show"], _TIMEOUT_SECONDS),
        [
            output(["ip", family, "-j", "route", "show"], _TIMEOUT_SECONDS)
            for family in ("-4", "-6")
        ],
    )
    return {**found, "sources": {name: _source(to) for name, to in _DESTINATIONS.items()}}


def _source(destination: str) -> str | None:
    route = output(["ip", "route", "get", destination], _TIMEOUT_SECONDS)
    match = re.search(r" src (\S+)", route or "")
    return match[1] if match else None


def parse(addresses: str | None, routes: list[str | None]) -> dict[str, Any]:
    """Parse the JSON output of `ip address` and `ip route`. Unknown values are None.

    "default" is None if there is no default route. If that cannot be determined, "routes" is None too. "complete" is
    False if the result is truncated.
    """
    interfaces, cut = _interfaces(_items(addresses))
    read = [_items(text) for text in routes]
    found, defaults = _routes([item for items in read for item in items or ()])
    # `ip -6` fails if IPv6 is disabled. Without the IPv4 table, a missing default route proves nothing.
    if read[0] is None and not defaults:
        return {"interfaces": interfaces, "routes": None, "default": None, "complete": not cut}
    first = min(defaults, key=lambda route: (":" in (route.via or ""), route.metric), default=None)
    return {
        "interfaces": interfaces,
        "routes": found[:_MAX_ROUTES],
        "default": None if first is None else {"dev": first.dev, "via": first.via},
        "complete": not cut and read[0] is not None and len(found) <= _MAX_ROUTES,
    }


def _items(text: str | None) -> list[Mapping[str, Any]] | None:
    if text is None:
        return None
    try:
        # Some versions of ip print nothing if there are no routes.
        items = json.loads(text or "[]")
    except ValueError:
        return None
    if not isinstance(items, list):
        return None
    return [item for item in items if isinstance(item, dict)]


def _interfaces(items: list[Mapping[str, Any]] | None) -> tuple[list[dict[str, Any]] | None, bool]:
    """Return the interfaces that have an address, and whether the result is truncated."""
    if items is None:
        return None, False
    found, cut = [], False
    for item in items:
        name = str(item.get("ifname", ""))
        addresses = [] if _OF_PODS.match(name) else _addresses(item.get("addr_info"))
        if not addresses:
            continue
        cut = cut or len(addresses) > _MAX_ADDRESSES
        found.append(
            {
                "name": name,
                "mac": item.get("address"),
                "mtu": item.get("mtu"),
                "addresses": addresses[:_MAX_ADDRESSES],
            }
        )
    return found[:_MAX_INTERFACES], cut or len(found) > _MAX_INTERFACES


def _addresses(items: Any) -> list[str]:
    """Return the addresses in CIDR notation, except loopback and link-local ones."""
    found = []
    for item in items if isinstance(items, list) else ():
        try:
            address = ipaddress.ip_interface(f"{item['local']}/{item['prefixlen']}")
        except (TypeError, KeyError, ValueError):
            continue
        if not address.ip.is_loopback and not address.ip.is_link_local:
            found.append(str(address))
    return found


def _routes(items: list[Mapping[str, Any]]) -> tuple[list[dict[str, Any]], list[_Default]]:
    found: list[dict[str, Any]] = []
    defaults = []
    for item in items:
        to, dev, via = str(item.get("dst", "")), item.get("dev"), item.get("gateway")
        hops = item.get("nexthops")
        if isinstance(hops, list) and hops and isinstance(hops[0], dict):
            dev, via = hops[0].get("dev"), hops[0].get("gateway")
        # These route types do not forward traffic.
        if item.get("type") in ("unreachable", "prohibit", "blackhole", "throw"):
            continue
        if to == "default":
            metric = item.get("metric", 0)
            defaults.append(_Default(metric if isinstance(metric, int) else 0, to, via, dev))
        elif not _OF_PODS.match(str(dev)) and not to.startswith(("fe80:", "ff00:")):
            found.append({"to": to, "via": via, "dev": dev})
            if str(item.get("protocol")) in _CALICO_PROTOCOLS:
                found[-1]["calico_protocol"] = True
    return found, defaults

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the host has the addresses that the inventory assigns to it, and a default route."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, on_host, warn

from ..isolation import isolated
from ..model import Check, Finding, Host, Skipped, Stage, Unknown

CHECKS: tuple[Check, ...] = (
    Check(
        "ip_not_on_interface",
        "the ip variable matches an address of the host",
        "block",
        Stage.NAMES,
        kubespray=("stop_if_ip_var_does_not_match_local_ips",),
    ),
    Check(
        "default_route_missing", "there is a default route", "warn", Stage.NETWORK, escalates=True
    ),
    Check(
        "network_on_two_interfaces",
        "no two interfaces of the host are in the same subnet",
        "warn",
        Stage.NETWORK,
    ),
)
# The inventory variables whose address must be on one of the host's interfaces. access_ip is not among them, because it
# may be a NAT address.
_OWN = ("ip", "ip6")


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Check the host's addresses and default route. `found` is the data from module_utils/_host/network.py."""
    wanted = {name: str(host.variables[name]) for name in _OWN if host.variables.get(name)}
    yield from isolated("ip_not_on_interface", _addresses, found, wanted)
    yield from isolated("default_route_missing", _default_route, found, wanted)
    yield from isolated("network_on_two_interfaces", _twice, found)


def _default_route(found: Mapping[str, Any], wanted: Mapping[str, str]) -> Iterator[Finding]:
    if found["routes"] is None:
        yield Unknown("default_route_missing", "The ip command did not list the host's routes.")
    elif found["default"] is None:
        yield _no_default(wanted)


def _addresses(found: Mapping[str, Any], wanted: Mapping[str, str]) -> Iterator[Finding]:
    if not wanted:
        yield Skipped("ip_not_on_interface", "The inventory sets neither ip nor ip6 for this host.")
        return
    if found["interfaces"] is None:
        yield Unknown("ip_not_on_interface", "The ip command did not list the host's addresses.")
        return
    present = [
        cidr.split("/")[0] for interface in found["interfaces"] for cidr in interface["addresses"]
    ]
    missing = [name for name in wanted if not _in(wanted[name], present)]
    if missing and not found["complete"]:
        yield Unknown("ip_not_on_interface", "The host has more addresses than the check can read.")
        return
    for name in missing:
        yield block(
            "ip_not_on_interface",
            f"{name} is {wanted[name]}, which is not assigned to any interface; this host has "
            f"{', '.join(present) or 'no address'}.",
            f"Correct {name} for this host in the inventory, or give the host that address.",
        )


def _in(address: str, present: list[str]) -> bool:
    try:
        return str(ipaddress.ip_address(address)) in present
    except ValueError:
        return False


def _no_default(wanted: Mapping[str, str]) -> Finding:
    fix = "Give the host a default route in its network configuration"
    commands = [
        on_host(
            "ip route add default via GATEWAY",
            purpose="To add a temporary route (replace GATEWAY with your router)",
        )
    ]
    if wanted:
        return warn(
            "default_route_missing",
            "The host has no default route: its own processes may not reach Service IPs, and nothing can be "
            "downloaded.",
            f"{fix}.",
            commands,
        )
    return block(
        "default_route_missing",
        "The host has no default route, which Kubespray needs to detect the node address if ip is not set in the "
        "inventory.",
        f"{fix}, or set ip for this host in the inventory.",
        commands,
    )


def _twice(found: Mapping[str, Any]) -> Iterator[Finding]:
    check = "network_on_two_interfaces"
    if found["interfaces"] is None:
        yield Unknown(check, "The ip command did not list the host's addresses.")
        return
    on: dict[ipaddress.IPv4Network | ipaddress.IPv6Network, dict[str, None]] = {}
    for interface in found["interfaces"]:
        for cidr in interface["addresses"]:
            network = ipaddress.ip_interface(cidr).network
            # Skip /32 and /128 addresses, such as Service addresses and floating virtual IPs.
            if network.num_addresses > 1:
                on.setdefault(network, {})[str(interface["name"])] = None
    twice = {network: names for network, names in on.items() if len(names) > 1}
    for network, names in twice.items():
        yield warn(
            check,
            f"{network} is on {' and '.join(names)}: replies can leave through the wrong interface and be dropped, "
            "and the network plugin may choose a different node address than Kubespray.",
            "Keep the address on only one of these interfaces, or combine them in a bond or bridge.",
        )
    if not twice and not found["complete"]:
        yield Unknown(check, "The host has more addresses than the check can read.")

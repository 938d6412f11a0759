# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Validate k8n_api_address and k8n_profile, which init writes as files of Kubespray variables."""

from __future__ import annotations

import ipaddress
import re
import socket
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from .._inventory import deployed
from .._text.outside import address, show
from .._text.words import did_you_mean
from .mistakes import InitError
from .nodes import Target

ADDRESS, PROFILE = "k8n_api_address", "k8n_profile"
# Their names sort after those of Kubespray's sample, which an older cluster may have in effect, and before z-mine.yml.
ADDRESS_FILE = "group_vars/k8s_cluster/production-api-address.yml"
PROFILE_FILE = "group_vars/k8s_cluster/production-hardened.yml"
FILES = (ADDRESS_FILE, PROFILE_FILE)
_PROFILES = ("hardened",)
# The assumed prefix length for each IP version, as for zones. Preflight compares the address with the real subnets.
_PREFIX = {4: 24, 6: 64}
_CONNECT_SECONDS = 0.5

Interface = ipaddress.IPv4Interface | ipaddress.IPv6Interface


def profile(given: str) -> str:
    """Return the profile's name, or "". Raises InitError."""
    if (name := given.strip()) and name not in _PROFILES:
        raise InitError(
            f"{PROFILE}: {show(name)} is not a profile{did_you_mean(name, _PROFILES) or '.'} Use "
            f"{' or '.join(_PROFILES)}, or omit the option."
        )
    return name


def api_address(given: str, hosts: Sequence[Target], directory: Path) -> dict[str, Any]:
    """Return the values for the template of ADDRESS_FILE, or {} without an address. Raises InitError and OSError."""
    if not given.strip():
        return {}
    wanted = _parsed(given.strip())
    if mistakes := [*_misplaced(wanted, hosts)]:
        raise InitError(*mistakes)
    path = directory / ADDRESS_FILE
    words = re.findall(r"[\w.:]+", path.read_text(errors="replace")) if path.is_file() else []
    # Behind a jump host, the address may mean another machine here.
    if str(wanted.ip) not in words and not any(host.jump for host in hosts) and _answers(wanted):
        raise InitError(
            f"{ADDRESS}: {wanted.ip} is in use: a machine responds there. Choose an unused address. If it is the API "
            "of an existing cluster, work in that cluster's directory, without this option."
        )
    # Kubespray's default mode is ipvs, but a first installation chooses another one.
    default = "ipvs" if (directory / deployed.FILE).exists() else ""
    return {
        "address": str(wanted.ip),
        "is_ipv6": wanted.version == 6,
        "uses_ipvs": any((host.proxy_mode or default) == "ipvs" for host in hosts),
    }


def _parsed(text: str) -> Interface:
    try:
        found = ipaddress.ip_interface(text)
    except ValueError:
        raise InitError(
            f"{ADDRESS}: {show(text)} is not an IP address; expected an unused one in the subnet of the control plane "
            "hosts, such as 10.10.1.100."
        ) from None
    return found if "/" in text else ipaddress.ip_interface(f"{text}/{_PREFIX[found.version]}")


def _misplaced(wanted: Interface, hosts: Sequence[Target]) -> Iterator[str]:
    own = {
        host.name: [
            ipaddress.ip_address(each) for each in (*host.own, host.address) if address(each)
        ]
        for host in hosts
    }
    subnet = wanted.network
    larger = f"If the subnet is larger than {subnet}, add its prefix length, as in {wanted.ip}/{subnet.prefixlen - 2}."
    if owner := next((name for name in own if wanted.ip in own[name]), ""):
        yield f"{ADDRESS}: {wanted.ip} is in use by {owner}. Choose an address that no machine has."
    for host in hosts:
        known = own[host.name]
        if "kube_control_plane" in host.groups and known and not any(ip in subnet for ip in known):
            yield (
                f"{ADDRESS}: {wanted.ip} is outside the subnet of {host.name} ({known[0]}), but kube-vip needs one "
                f"subnet for the address and all control plane hosts. {larger} In a routed network, set "
                "loadbalancer_apiserver to an external load balancer instead."
            )
            return
    if wanted.ip in (subnet.network_address, subnet.broadcast_address):
        yield f"{ADDRESS}: {wanted.ip} is not a host address of {subnet}. Choose another one. {larger}"


def _answers(wanted: Interface) -> bool:
    """Return whether a machine accepts or refuses a connection to the SSH or the API port."""
    for port in (22, 6443):
        try:
            socket.create_connection((str(wanted.ip), port), _CONNECT_SECONDS).close()
        except ConnectionRefusedError:
            return True
        except OSError:
            continue
        return True
    return False

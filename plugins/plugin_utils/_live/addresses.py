# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The addresses by which hosts, nodes and etcd members are matched."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Mapping
from typing import Any
from urllib.parse import urlsplit

from ansible.module_utils.parsing.convert_bool import boolean

# The variables that hold a host's addresses.
ADDRESSES = ("ip", "access_ip", "ip6", "access_ip6", "ansible_host")


def addresses(variables: Mapping[str, Any]) -> set[str]:
    """Return the normalized addresses in a host's variables."""
    return {normal(str(variables[key])) for key in ADDRESSES if variables.get(key)}


def for_clients(variables: Mapping[str, Any], host: str) -> str:
    """Return the address at which clients reach the host's API server, with brackets if it is IPv6."""
    keys = ("access_ip", "ip", "access_ip6", "ip6", "ansible_host")
    # Skip values that contain "{": before ansible-core 2.19, a template that needs missing facts is returned
    # unrendered.
    given = (str(variables[key]) for key in keys if variables.get(key))
    address = next((each for each in given if "{" not in each), host)
    return f"[{address}]" if ":" in address else address


def virtual_ip(variables: Mapping[str, Any]) -> str:
    """Return the address at which kube-vip serves the API, or ""."""
    switches = ("kube_vip_enabled", "kube_vip_controlplane_enabled")
    is_on = all(boolean(variables.get(name) or False, strict=False) for name in switches)
    return str(variables.get("kube_vip_address") or "") if is_on else ""


def shared_url(variables: Mapping[str, Any]) -> str:
    """Return the URL that all API servers share, that of kube-vip or else of the load balancer, or ""."""
    host, port = virtual_ip(variables), variables.get("kube_apiserver_port") or 6443
    if not host and isinstance(balancer := variables.get("loadbalancer_apiserver"), Mapping):
        host = str(variables.get("apiserver_loadbalancer_domain_name") or balancer.get("address"))
        port = balancer.get("port") or port
    return host and f"https://{for_clients({}, host.strip('[]'))}:{port}"


def normal(address: str) -> str:
    """Return an IP address in canonical form, or any other string in lower case."""
    try:
        return str(ipaddress.ip_address(address))
    except ValueError:
        return address.lower()


def hosts_of(urls: Iterable[str]) -> set[str]:
    """Return the normalized host parts of the URLs, skipping invalid ones."""
    found = set()
    for url in urls:
        try:
            host = urlsplit(url).hostname
        except ValueError:
            continue
        if host:
            found.add(normal(host))
    return found

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that DNS knows the node's name, if kubelet-csr-approver will look it up."""

from __future__ import annotations

import ipaddress
import json
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block

from ..._text.outside import address
from ..model import Check, Finding, Host, Skipped, Stage, Unknown
from ..reasons import NO_SETTINGS

_ID = "node_name_not_in_dns"
CHECKS = (Check(_ID, "kubelet-csr-approver can resolve the node's name", "block", Stage.NETWORK),)
USES = ("network",)


def _name(host: Host) -> str:
    """Return the name that must be in DNS, or ""."""
    dns = host.settings.get("dns") or {}
    name = str(host.variables.get("kube_override_hostname") or host.name).lower()
    is_needed = dns.get("resolves_nodes") and (host.is_control_plane or host.is_node)
    return name if is_needed and name not in dns["own_names"] else ""


def wants(host: Host) -> dict[str, Any]:
    if not (name := _name(host)):
        return {}
    servers = [*filter(None, map(address, host.settings["dns"]["upstream"] or ()))]
    return {"node_name": name, "node_name_servers": servers}


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """`found` is the data from module_utils/_host/node_name.py."""
    if not host.settings.get("dns"):
        yield Unknown(_ID, NO_SETTINGS)
    elif not (name := _name(host)):
        yield Skipped(_ID, "kubelet-csr-approver does not look up this host.")
    elif found["is_known"] is None:
        yield Unknown(_ID, "No DNS server has answered.")
    elif not found["is_known"]:
        values = {"bypassDnsResolution": True, "providerIpPrefixes": _subnets(found["network"])}
        yield block(
            _ID,
            f"No DNS server knows the name {name}, so kubelet-csr-approver would deny the kubelet's serving "
            "certificate, and kubectl logs and exec would fail.",
            f"Create DNS records for the nodes, or set kubelet_csr_approver_values: {json.dumps(values)}, with the "
            "subnets of all nodes.",
        )


def _subnets(network: Mapping[str, Any] | None) -> list[str]:
    """Return the subnets of the default interface, and not those of container bridges."""
    default = ((network or {}).get("default") or {}).get("dev")
    found = (
        ipaddress.ip_interface(each)
        for interface in (network or {}).get("interfaces") or ()
        if interface["name"] == default
        for each in interface["addresses"]
    )
    return sorted({str(each.network) for each in found if not each.is_link_local})

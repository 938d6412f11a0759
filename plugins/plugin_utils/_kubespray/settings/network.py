# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The cluster's pod and service networks, and the encapsulation of pod traffic between hosts."""

from __future__ import annotations

import re
from typing import Any

from .rendered import cilium_tunnel
from .values import Values

# The MTU variables of each network plugin. 0 or unset means that the plugin detects the MTU.
_MTU = {
    "calico": ("calico_veth_mtu", "calico_mtu"),
    "cilium": ("cilium_mtu",),
    "kube-ovn": ("kube_ovn_mtu",),
}
# The variables for the cluster DNS addresses, which Kubespray writes into the hosts' resolv.conf.
_DNS = ("skydns_server", "skydns_server_secondary", "nodelocaldns_ip")
_OFF = {"never", "off", "none", "disabled", "false"}


def read(values: Values) -> dict[str, Any]:
    """Return the network settings in the format of kubespray_settings."""
    plugin = values.text("kube_network_plugin")
    ipv4, ipv6 = values.flag("ipv4_stack"), values.flag("ipv6_stack")
    mtu = next((mtu for name in _MTU.get(plugin or "", ()) if (mtu := values.number(name))), None)
    return {
        "plugin": plugin,
        "proxy_mode": values.text("kube_proxy_mode"),
        "kube_proxy": values.flag("kube_proxy_deployed"),
        "ipv4": ipv4,
        "ipv6": ipv6,
        "pods": _networks(values, "kube_pods_subnets"),
        "services": _networks(values, "kube_service_subnets"),
        "dns": [dns for name in _DNS if (dns := values.text(name))],
        "node_prefixes": _node_prefixes(values, plugin, ipv4, ipv6),
        "calico_pools": [
            pool
            for used, name in ((ipv4, "calico_pool_cidr"), (ipv6, "calico_pool_cidr_ipv6"))
            if plugin == "calico" and used and (pool := values.text(name))
        ],
        "encapsulation": encapsulation(values, plugin),
        "mtu": mtu,
    }


def _networks(values: Values, name: str) -> list[str] | None:
    text = values.text(name)
    return [part.strip() for part in text.split(",") if part.strip()] if text else None


def _node_prefixes(
    values: Values, plugin: str | None, ipv4: bool | None, ipv6: bool | None
) -> list[int | None]:
    """Return the per-node prefix length of each pod network.

    For Calico this is the IPAM block size, unless it uses host-local IPAM.
    """
    blocks = plugin == "calico" and not values.flag("calico_ipam_host_local")
    name = "calico_pool_blocksize" if blocks else "kube_network_node_prefix"
    wanted = [(ipv4, name), (ipv6, f"{name}_ipv6")]
    return [values.number(variable) for used, variable in wanted if used]


def encapsulation(values: Values, plugin: str | None) -> str | None:
    """Return the encapsulation that the network plugin uses between some or all hosts, or None."""
    if plugin == "calico":
        return _calico(values)
    if plugin == "cilium":
        if wireguard_of_cilium(values):
            return "wireguard"
        cilium = cilium_tunnel(values)
        return None if cilium.routing == "native" else _named(cilium.protocol)
    if plugin == "flannel":
        return _named(values.text("flannel_backend_type"))
    if plugin == "kube-ovn":
        return _named(values.text("kube_ovn_tunnel_type"))
    return _kube_router(values) if plugin == "kube-router" else None


def _kube_router(values: Values) -> str | None:
    """kube-router uses IP-in-IP between subnets unless its router or overlay is disabled. The last flag wins."""
    flags = re.findall(r"--enable-overlay=?(\w*)", str(values.get("kube_router_extra_args")))
    overlay = not flags or values.truth(flags[-1]) is not False
    return "ipip" if overlay and values.flag("kube_router_run_router") is not False else None


def wireguard_of_cilium(values: Values) -> bool:
    """Return whether Cilium's WireGuard encryption is enabled."""
    return (
        values.flag("cilium_encryption_enabled") is True
        and values.text("cilium_encryption_type") == "wireguard"
    )


def _calico(values: Values) -> str | None:
    if values.flag("calico_wireguard_enabled"):
        return "wireguard"
    if calico_vxlan(values):
        return "vxlan"
    modes = [values.text("calico_ipip_mode"), values.text("calico_ipip_mode_ipv6")]
    return "ipip" if any(map(_on, modes)) else None


def calico_vxlan(values: Values) -> bool:
    """Return whether Calico uses VXLAN for any enabled IP family."""
    modes = [values.text("calico_vxlan_mode")] if values.flag("ipv4_stack") else []
    modes += [values.text("calico_vxlan_mode_ipv6")] if values.flag("ipv6_stack") else []
    return any(map(_on, modes))


def _on(mode: str | None) -> bool:
    return mode is not None and mode.lower() not in _OFF


def _named(mode: str | None) -> str | None:
    mode = (mode or "").lower()
    return mode if mode in ("vxlan", "ipip", "geneve", "wireguard") else None

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""What the settings assume about each host: interfaces, addresses, files and the operating system."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any

from ..._text.versions import version

if TYPE_CHECKING:
    from .values import Values

_CONTROL_PLANE, _CLUSTER = "kube_control_plane", "k8s_cluster"
# By network plugin: the kind of prerequisite that each variable names.
_OF_PLUGINS = {
    "calico": {"calico_ip_auto_method": "autodetection"},
    "flannel": {"flannel_interface": "interface", "flannel_interface_regexp": "interface_pattern"},
    "kube-ovn": {"kube_ovn_iface": "interface_list"},
    "macvlan": {"macvlan_interface": "interface"},
}
_OF_KUBE_VIP = {
    "kube_vip_interface": "kube_vip_enabled",
    "kube_vip_services_interface": "kube_vip_services_enabled",
    "kube_vip_bgp_sourceif": "kube_vip_bgp_enabled",
}
# The variables that Kubespray reads separately for each host. The other variables in this module end up in a
# cluster-wide manifest, so only the first control plane host's value counts.
PER_HOST = (
    *_OF_KUBE_VIP,
    "macvlan_interface",
    "kube_apiserver_bind_address",
    "kube_apiserver_node_port_range",
    "kube_override_hostname",
    "kube_resolv_conf",
    "containerd_static_binary",
    "nameservers",
    "ntp_package",
    "sysctl_file_path",
    "sysctl_ignore_unknown_keys",
)
# The oldest Python on which the modules of ansible-core 2.18 run.
MODULE_PYTHON = "3.8"
# An address as its IP version and its number, so that any two can be compared.
Bound = tuple[int, int]


def read(values: Values) -> list[dict[str, Any]]:
    """Return what the chosen settings require of a host, in the format that the module kubespray_settings returns."""
    return [*_network_plugin(values), *_control_plane(values), *_software(values)]


def address_range(text: str) -> tuple[Bound, Bound] | None:
    """The bounds of an address, a CIDR or FIRST-LAST; None for anything else."""
    try:
        parts = [ipaddress.ip_network(part.strip(), strict=False) for part in text.split("-", 1)]
    except ValueError:
        return None
    first, last = ((each.version, int(each)) for each in (parts[0][0], parts[-1][-1]))
    return (first, last) if first[0] == last[0] and first <= last else None


def metallb_ranges(config: object) -> Iterator[str]:
    """Yield each IP range in metallb_config, or an error description if its structure is invalid."""
    pools = config.get("address_pools") if isinstance(config, Mapping) else None
    if isinstance(pools, Mapping):
        for name, pool in pools.items():
            ranges = pool.get("ip_range") if isinstance(pool, Mapping) else None
            yield from (
                map(str, ranges)
                if isinstance(ranges, list)
                else [f"ip_range of {name} is not a list"]
            )
    elif pools:
        yield "address_pools is not a mapping"


def _entry(kind: str, variable: str, value: str | None, on: str = _CLUSTER) -> dict[str, Any]:
    return {"kind": kind, "variable": variable, "value": value, "on": on}


def _named(values: Values, kind: str, name: str, on: str = _CLUSTER) -> Iterator[dict[str, Any]]:
    if name in PER_HOST:
        # `values` belongs to the first control plane host, and other hosts may set this variable differently. So give
        # only its default here.
        yield _entry(kind, name, "eth0" if name == "macvlan_interface" else "", on)
    elif values.raw(name):
        yield _entry(kind, name, None if values.get(name) is None else values.text(name) or "", on)


def _network_plugin(values: Values) -> Iterator[dict[str, Any]]:
    plugin = values.text("kube_network_plugin") or ""
    # If both interface variables are set, flannel falls back from one to the other, so neither is required.
    if not (plugin == "flannel" and all(map(values.raw, _OF_PLUGINS[plugin]))):
        for name, kind in _OF_PLUGINS.get(plugin, {}).items():
            yield from _named(values, kind, name)
    first = values.text("ip") or values.text("ansible_host")
    if plugin == "flannel" and values.text("flannel_backend_type") == "host-gw":
        yield _entry("on_link", "flannel_backend_type", first)
    if plugin == "kube-ovn":
        yield from _named(values, "reserved", "kube_ovn_node_switch_cidr")
    if plugin == "cilium":
        yield from _named(values, "reserved", "cilium_pool_cidr")
        # Cilium's minimum kernel: https://docs.cilium.io/en/stable/operations/system_requirements/
        recent = version(values.text("cilium_version")) >= (1, 18)
        yield _entry("kernel", "cilium_version", "5.10" if recent else "5.4")
        if values.flag("cilium_auto_direct_node_routes"):
            yield _entry("on_link", "cilium_auto_direct_node_routes", first)
    # Calico 3.31 and later need an x86-64-v2 CPU: https://github.com/projectcalico/calico/issues/11352
    if plugin == "calico" and version(values.text("calico_version")) >= (3, 31):
        yield _entry("cpu", "calico_version", "x86-64-v2")
    if plugin == "calico" and values.flag("calico_bpf_enabled"):
        yield _entry("generic_kernel", "calico_bpf_enabled", "CONFIG_NET_SCHED")


def _control_plane(values: Values) -> Iterator[dict[str, Any]]:
    yield from _named(values, "local_address", "kube_apiserver_bind_address", _CONTROL_PLANE)
    if values.flag("kube_oidc_auth") and not (
        values.raw("kube_oidc_ca_cert")
        or values.flag("kube_apiserver_use_authentication_config_file")
    ):
        # The OIDC CA file must already exist, unless it is the cluster's own CA, which kubeadm creates during the run.
        created = f"{values.text('kube_cert_dir')}/ca.crt"
        if values.text("kube_oidc_ca_file") != created:
            yield from _named(values, "file", "kube_oidc_ca_file", _CONTROL_PLANE)
    if not values.flag("kube_vip_enabled"):
        return
    for name, switch in _OF_KUBE_VIP.items():
        if values.flag(switch):
            yield from _named(values, "interface", name, _CONTROL_PLANE)
    if values.flag("kube_vip_controlplane_enabled"):
        yield from _named(values, "reserved", "kube_vip_address")
        if values.flag("kube_vip_arp_enabled"):
            yield from _named(values, "announced", "kube_vip_address", _CONTROL_PLANE)


def _software(values: Values) -> Iterator[dict[str, Any]]:
    # The minimum kernel is 4.19 according to Kubespray's docs/operations/kernel-requirements.md, and 5.4 from kubeadm
    # 1.35 on.
    recent = version(values.text("kube_version")) >= (1, 35)
    yield _entry("kernel", "kube_version", "5.4" if recent else "4.19")
    if values.text("container_manager") == "containerd" and version(
        values.text("containerd_version")
    ) >= (2, 1):
        yield _entry("glibc", "containerd_static_binary", "false")
    yield _entry("dnf_python", "kubespray_version", MODULE_PYTHON)
    # Kubespray installs ping only if main_access_ip is defined, which on a first run happens after the installation.
    if values.flag("ping_access_ip"):
        yield _entry("ping", "ping_access_ip", "ping", "all")
    if values.flag("kata_containers_enabled"):
        yield _entry("device", "kata_containers_enabled", "/dev/kvm", "kube_node")
    if values.flag("ntp_enabled"):
        yield _entry("ntp_package", "ntp_package", "ntp")
    manages_dns = (
        values.text("resolvconf_mode") == "host_resolvconf" and values.text("dns_mode") != "none"
    )
    if manages_dns and (server := values.text("nameservers")):
        yield _entry("resolved_list", "nameservers", server)
    if values.text("resolvconf_mode") == "docker_dns":
        yield _entry("not_flatcar", "resolvconf_mode", "docker_dns")
    if values.flag("kubelet_systemd_hardening") and "kube_node_addresses" not in str(
        values.raw("kubelet_secure_addresses")
    ):
        yield from _named(values, "allowed", "kubelet_secure_addresses", _CONTROL_PLANE)
    if values.flag("metallb_enabled"):
        for text in metallb_ranges(values.get("metallb_config")):
            yield _entry("pool", "metallb_config", text)

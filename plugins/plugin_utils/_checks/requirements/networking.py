# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Rules for the variables of the network plugins (from Kubespray's docs/CNI), and kubeadm's limits on subnets."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from ..._kubespray.settings.addons import cilium_value
from ..._kubespray.settings.rendered import LATER
from ..._text.versions import version
from .model import Rule, UnresolvedError, Variables


def _cilium_cannot_write(v: Variables) -> bool:
    return (
        v.uses("cilium")
        and (v.text("cni_bin_owner") or v.text("kube_owner")) not in ("", "root", "0")
        and not v.values.truth(cilium_value(v.values, "securityContext.privileged"))
    )


def _cilium_on(v: Variables, option: str, key: str) -> bool:
    value = v.cilium.option(option, key)
    if value == LATER:
        raise UnresolvedError(f"Cilium's value {key}")
    return value in ("true", "strict")


def _cilium_replaces_proxy(v: Variables) -> bool:
    return _cilium_on(v, "kube-proxy-replacement", "kubeProxyReplacement")


def _cilium_invalid_protocol(v: Variables) -> str:
    """Return the tunnel protocol if the agent rejects it, as it does even with native routing."""
    protocol = v.cilium.protocol if v.uses("cilium") else ""
    if protocol == LATER:
        raise UnresolvedError("cilium_tunnel_mode")
    return "" if protocol in ("vxlan", "geneve") else protocol


def _cilium_native_cidr(family: int, suffix: str) -> Rule:
    ip = f"ipv{family}"
    return Rule(
        lambda v: (
            v.uses("cilium")
            and v.cilium.routing == "native"
            and _cilium_on(v, f"enable-{ip}", f"{ip}.enabled")
            and _cilium_on(v, f"enable-{ip}-masquerade", f"enableIPv{family}Masquerade")
            and not _cilium_on(v, "enable-ip-masq-agent", "ipMasqAgent.enabled")
            and not v.cilium.option(f"{ip}-native-routing-cidr", f"{ip}NativeRoutingCIDR")
            # With a cloud's IPAM, the agent can derive the network.
            and v.cilium.option("ipam", "ipam.mode") in ("cluster-pool", "kubernetes")
            and not any(v.cilium.value(f"{cloud}.enabled") for cloud in ("eni", "alibabacloud"))
        ),
        f"Cilium uses masquerading with native routing, but cilium_native_routing_cidr{suffix} does not specify the "
        "network to exclude from masquerading, so its agents exit.",
        f"Set cilium_native_routing_cidr{suffix}: <kube_pods_subnet{suffix}>.",
    )


def _missing_manifests(v: Variables) -> str:
    if not v.uses("custom_cni") or v["custom_cni_chart_release_name"]:
        return ""
    # Skip relative paths and paths with playbook_dir: they depend on the location of Kubespray's own playbook.
    if "playbook_dir" in str(v.values.raw("custom_cni_manifests")):
        return ""
    paths = [Path(str(each)) for each in v.items("custom_cni_manifests")]
    return ", ".join(str(path) for path in paths if path.is_absolute() and not path.exists())


def _peers(v: Variables, name: str) -> int:
    return len(v.text(name).split(",")) if v[name] else 0


def _allocates_node_cidrs(v: Variables) -> bool:
    """Return whether Kubernetes allocates node CIDRs; only then does kubeadm validate the node prefix.

    Kube-OVN counts as false because Kubespray then gives kubeadm no pod subnet.
    """
    switch = "kube_controller_manager_allocate_node_cidrs"
    # The releases that have this switch, from 2.32 on, also leave the allocation to Cilium's own pool.
    by_cilium = (
        v.text("kube_network_plugin") == "cilium" and v.text("cilium_ipam_mode") == "cluster-pool"
    )
    return not (
        v.uses("kube-ovn")
        or (v[switch] is not None and (by_cilium or not v.on(switch)))
        or (v.uses("calico") and not v.on("calico_ipam_host_local"))
        or v.text("kube_kubeadm_controller_extra_args.allocate-node-cidrs") == "false"
    )


def _subnets(stack: str, suffix: str, bits: int) -> Iterator[Rule]:
    pods, services, prefix, pool = (
        name + suffix
        for name in (
            "kube_pods_subnet",
            "kube_service_addresses",
            "kube_network_node_prefix",
            "calico_pool_cidr",
        )
    )
    yield Rule(
        lambda v: v.on(stack) and (net := v.network(services)) and net.num_addresses > 2**20,
        f"{services} (<{services}>) is too large: kubeadm accepts at most a /{bits - 20}.",
        f"Use a /{bits - 20} or a smaller network in {services}.",
    )
    yield Rule(
        lambda v: (
            v.on(stack)
            and _allocates_node_cidrs(v)
            and (net := v.network(pods))
            and v.text(prefix).isdecimal()
            and int(v.text(prefix)) - net.prefixlen > 16
        ),
        f"{prefix} (<{prefix}>) is more than 16 bits longer than the prefix of {pods} (<{pods}>), "
        "which kubeadm rejects.",
        f"Use a smaller network in {pods}, or lower {prefix}.",
    )
    yield Rule(
        lambda v: (
            v.on(stack)
            and v.uses("calico")
            and (inner := v.network(pool))
            and (outer := v.network(pods))
            and not (inner.overlaps(outer) and inner.prefixlen >= outer.prefixlen)
        ),
        f"{pool} (<{pool}>) is not within {pods} (<{pods}>). Kubespray refuses to create such a pool.",
        f"Set {pool}: <{pods}>. If Calico already has this pool, keep the value instead.",
        # Only warn, because an existing pool keeps working. between_hosts/first_install.py blocks for a new cluster.
        "warn",
    )


def _worker_before_control_plane(v: Variables) -> str:
    """Return the host with whose variables a run_once task of k8s_cluster runs, unless it is the expected one."""
    groups = v.values.raw("groups") or {}
    first, expected = (
        "".join(groups.get(each, ())[:1]) for each in ("k8s_cluster", "kube_control_plane")
    )
    return "" if first == expected else first


RULES = (
    *_subnets("ipv4_stack", "", 32),
    *_subnets("ipv6_stack", "_ipv6", 128),
    Rule(
        _cilium_cannot_write,
        "Cilium's unprivileged init containers can write to /opt/cni/bin only if root owns it. Its owner comes from "
        "kube_owner (<kube_owner>), unless cni_bin_owner is set.",
        "Set kube_owner: root. If cni_bin_owner is set, remove it.",
    ),
    Rule(
        lambda v: (
            v.uses("cilium")
            and v.on("kube_network_plugin_multus")
            and _cilium_on(v, "cni-exclusive", "cni.exclusive")
        ),
        "Multus is enabled, but Cilium disables all other CNI configurations.",
        "Set cilium_cni_exclusive: false.",
    ),
    Rule(
        lambda v: (
            v.on("gateway_api_enabled")
            and v.text("gateway_api_channel") == "experimental"
            and version(v["gateway_api_version"]) >= (1, 4)
        ),
        "With gateway_api_channel experimental, the CRD of HTTPRoute in Gateway API <gateway_api_version> is too large "
        "for the client-side kubectl apply that Kubespray runs.",
        "Set gateway_api_channel: standard. For the experimental CRDs, disable gateway_api_enabled and apply them with "
        "--server-side.",
    ),
    Rule(
        lambda v: v.on("kube_network_plugin_multus") and _worker_before_control_plane(v),
        "Kubespray installs only a part of Multus, because the group k8s_cluster starts with <found> instead of the "
        "first control plane host.",
        "List kube_control_plane first among the children of k8s_cluster.",
    ),
    Rule(
        lambda v: (
            v.uses("cilium")
            and v.on("gateway_api_enabled")
            and _cilium_on(v, "enable-gateway-api", "gatewayAPI.enabled")
            and v.text("gateway_api_channel") == "standard"
            and version(v["cilium_version"]) < (1, 20)
            and version(v["gateway_api_version"]) >= (1, 5)
        ),
        "The operator of Cilium <cilium_version> crashes with the standard CRDs of Gateway API <gateway_api_version>.",
        "Set gateway_api_version: 1.4.1.",
    ),
    Rule(
        lambda v: (
            v.uses("cilium")
            and _cilium_on(v, "enable-l2-announcements", "l2announcements.enabled")
            and not _cilium_replaces_proxy(v)
        ),
        "cilium_l2announcements requires Cilium's kube-proxy replacement.",
        "Set cilium_kube_proxy_replacement: true.",
        "warn",
    ),
    _cilium_native_cidr(4, ""),
    _cilium_native_cidr(6, "_ipv6"),
    Rule(
        _cilium_invalid_protocol,
        "Cilium gets the tunnel protocol <found>, but its agents exit unless that is vxlan or geneve.",
        "Set cilium_tunnel_mode: vxlan. For native routing, also add routingMode: native to cilium_extra_values.",
    ),
    Rule(
        lambda v: (
            v.uses("cilium")
            and _cilium_on(v, "auto-direct-node-routes", "autoDirectNodeRoutes")
            and v.cilium.routing == "tunnel"
            and not _cilium_invalid_protocol(v)
        ),
        "cilium_auto_direct_node_routes requires native routing, but Cilium is in tunnel mode, so its agents exit.",
        "Set cilium_auto_direct_node_routes: false. For native routing, add routingMode: native to "
        "cilium_extra_values instead.",
    ),
    Rule(
        lambda v: (
            v.uses("cilium")
            and v.overlaps("cilium_pool_cidr", "kube_service_subnets")
            and v.cilium.option("ipam", "ipam.mode") == "cluster-pool"
            and v.text("cilium_pool_cidr")
            in str(v.cilium.value("ipam.operator.clusterPoolIPv4PodCIDRList"))
        ),
        "cilium_pool_cidr (<cilium_pool_cidr>) overlaps the Service subnet <kube_service_subnets>.",
        "Set cilium_pool_cidr: <kube_pods_subnet>.",
    ),
    Rule(
        lambda v: (
            v.uses("calico")
            and v.on("ipv4_stack")
            and v.text("calico_network_backend") == "vxlan"
            and v.text("calico_vxlan_mode") == "Never"
        ),
        "calico_vxlan_mode is Never, but the vxlan backend runs no BGP. IP-in-IP and unencapsulated routing need BGP "
        "to distribute the routes to pods.",
        "Set calico_network_backend: bird.",
    ),
    Rule(
        lambda v: (
            v.uses("calico")
            and v.text("calico_network_backend") != "bird"
            and next(
                filter(
                    v.on,
                    ("peer_with_router", "peer_with_calico_rr", "calico_advertise_cluster_ips"),
                ),
                "",
            )
        ),
        "<found> requires BGP, but calico_network_backend is <calico_network_backend>.",
        "Set calico_network_backend: bird.",
        "warn",
    ),
    Rule(
        lambda v: (
            v.uses("flannel")
            and v.text("flannel_backend_type") not in ("", "vxlan", "host-gw", "wireguard")
        ),
        "flannel_backend_type is <flannel_backend_type>; Kubespray supports vxlan, host-gw and wireguard.",
        "Set flannel_backend_type: vxlan.",
        "warn",
    ),
    Rule(
        lambda v: (
            v.on("kube_proxy_remove")
            and (
                v.uses("flannel")
                or v.uses("macvlan")
                or (v.uses("calico") and not v.on("calico_bpf_enabled"))
                or (v.uses("kube-router") and not v.on("kube_router_run_service_proxy"))
                or (v.uses("cilium") and not _cilium_replaces_proxy(v))
            )
        ),
        "kube-proxy is removed, and <kube_network_plugin> is not set up to replace it, so nothing implements Services.",
        "Set kube_proxy_remove: false.",
        "warn",
    ),
    Rule(
        lambda v: v.uses("macvlan") and v.on("enable_nodelocaldns"),
        "With macvlan, pods cannot reach nodelocaldns, which is their only DNS server.",
        "Set enable_nodelocaldns: false.",
    ),
    Rule(
        lambda v: v.uses("macvlan") and not v.on("kube_proxy_masquerade_all"),
        "With macvlan, replies from Services come from an unexpected address unless kube-proxy masquerades them.",
        "Set kube_proxy_masquerade_all: true.",
        "warn",
    ),
    Rule(
        lambda v: (
            v.uses("kube-ovn")
            and v.overlaps("kube_ovn_node_switch_cidr", "kube_pods_subnets", "kube_service_subnets")
        ),
        "kube_ovn_node_switch_cidr (<kube_ovn_node_switch_cidr>) overlaps the pod or Service subnet.",
        "Use a network outside <kube_pods_subnets> and <kube_service_subnets>.",
    ),
    Rule(
        lambda v: (
            v.uses("kube-router")
            and _peers(v, "kube_router_peer_router_ips")
            != _peers(v, "kube_router_peer_router_asns")
        ),
        "kube_router_peer_router_ips and kube_router_peer_router_asns have different numbers of entries.",
        "Give one AS number for each peer address.",
    ),
    Rule(
        lambda v: (
            v.uses("custom_cni")
            and v["custom_cni_chart_release_name"]
            and not v["custom_cni_chart_ref"]
        ),
        "custom_cni_chart_release_name is set, but custom_cni_chart_ref names no Helm chart to install.",
        "Set custom_cni_chart_ref to the chart, in the form repository/name.",
    ),
    Rule(
        _missing_manifests,
        "custom_cni_manifests lists files that do not exist on the control node: <found>.",
        "Correct the paths in custom_cni_manifests.",
    ),
)

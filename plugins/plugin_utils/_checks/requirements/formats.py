# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Validate the addresses, names, ports and paths that Kubespray writes into configuration files unchecked."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

from ..._text.outside import address
from .model import Rule, Variables, network

_LABEL = r"[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?"
_DOMAIN = rf"(?![0-9.]+$){_LABEL}(?:\.{_LABEL})*"
Condition = Callable[[Variables], object]


class Format(NamedTuple):
    """A value format. `hidden` is true if the value may contain a credential and must not be shown."""

    expected: str
    accepts: Callable[[Any], object]
    hidden: bool = False


def _matching(expected: str, pattern: str, hidden: bool = False) -> Format:
    return Format(expected, lambda value: re.fullmatch(pattern, str(value).strip()), hidden)


def _one_of(*choices: str) -> Format:
    return _matching(f"one of {', '.join(choices)}", "|".join(choices))


def _list_of(expected: str, accepts: Callable[[Any], object]) -> Format:
    return Format(
        f"a list of {expected}", lambda value: isinstance(value, list) and all(map(accepts, value))
    )


def _flattened(form: Format) -> Format:
    """Make a list format accept a single entry too, for variables that Kubespray passes through flatten."""
    return form._replace(
        accepts=lambda value: form.accepts(value if isinstance(value, list) else [value])
    )


def _is_host(value: object) -> object:
    return address(str(value).strip("[]")) or re.fullmatch(_DOMAIN, str(value))


def _is_forwarder(value: object) -> bool:
    """Return whether CoreDNS can forward to `value`: addresses (protocol and port optional) or a resolv.conf path."""
    hosts = [re.sub(r"^\w+://|%.*", "", each) for each in str(value).split()]
    return all(
        host.startswith("/") or address(host) or address(re.sub(r":\d+$", "", host).strip("[]"))
        for host in hosts
    )


def _is_zone(value: object) -> object:
    return (
        isinstance(value, Mapping)
        and isinstance(value.get("zones"), list)
        and value.get("nameservers")
        and _FORWARDERS.accepts(value["nameservers"])
    )


_IP = Format("an IP address without a prefix length", lambda value: address(str(value).strip()))
_HOST = Format("an IP address or a lowercase DNS name, without scheme, port or prefix", _is_host)
_CIDR = Format(
    "a network in CIDR notation", lambda value: "/" in str(value) and network(str(value))
)
_CIDRS = _list_of("networks in CIDR notation", _CIDR.accepts)
_PORT = Format(
    "a port number up to 65535", lambda value: str(value).isdecimal() and int(str(value)) < 65536
)
_PATH = _matching("an absolute path", "/.*")
_NAME = _matching("a DNS name of lowercase letters, digits, hyphens and dots", _DOMAIN)
_NAMESPACE = _matching("at most 63 lowercase letters, digits and hyphens", _LABEL)
_URL = _matching("a URL that starts with https:// or http://", r"https?://\S+", hidden=True)
_QUANTITY = _matching(
    "a Kubernetes quantity, such as 100m or 512Mi", r"[0-9.]+(?:[KMGTPE]i|[numkMGTPE]|[eE]\d+)?"
)
_DURATION = _matching("a duration with a unit, such as 60s", r"0|(?:[0-9.]+(?:[num]?s|m|h))+")
_FORWARDERS = _list_of("IP addresses, each with an optional port", _is_forwarder)
_ZONES = _list_of("mappings, each with the lists zones and nameservers (IP addresses)", _is_zone)
_STRINGS = _list_of("strings", lambda value: not isinstance(value, (Mapping, list)))
_GATES = _list_of(
    "Name=true or Name=false",
    lambda value: re.fullmatch(r"(?i)(?:\w+ ?= ?(?:true|false),?)+", str(value)),
)
_SANS = _list_of(
    "IP addresses and lowercase DNS names",
    lambda value: isinstance(value, list) or not value or _is_host(str(value).removeprefix("*.")),
)
_DETECTION = _matching(
    "first-found, kubernetes-internal-ip, or can-reach=, interface=, skip-interface= or cidr= with a value",
    "first-found|kubernetes-internal-ip|(?:can-reach|interface|skip-interface|cidr)=.+",
)


def _on(name: str) -> Condition:
    return lambda v: v.on(name)


def _uses(plugin: str) -> Condition:
    return lambda v: v.uses(plugin)


# Each row: (the condition under which Kubespray uses the variables, {format: space-separated variable names}).
FORMATS: tuple[tuple[Condition, dict[Format, str]], ...] = (
    (
        lambda _v: True,
        {
            _PATH: "bin_dir etcd_data_dir kube_config_dir kube_cert_dir kube_manifest_dir kube_script_dir "
            "kube_token_dir kube_resolv_conf kubelet_flexvolumes_plugins_dir kubeadm_patches_dir sysctl_file_path",
            _PORT: "kube_apiserver_port kube_read_only_port loadbalancer_apiserver.port loadbalancer_apiserver_port "
            "loadbalancer_apiserver_healthcheck_port",
            _HOST: "loadbalancer_apiserver.address",
            _IP: "kube_apiserver_bind_address",
            _NAME: "dns_domain",
            _flattened(_SANS): "supplementary_addresses_in_ssl_keys",
            _FORWARDERS: "upstream_dns_servers",
            _flattened(_FORWARDERS): "nameservers",
            _ZONES: "coredns_external_zones",
            _STRINGS: "searchdomains tls_cipher_suites authorization_modes kubeadm_ignore_preflight_errors "
            "kube_apiserver_enable_admission_plugins",
            _GATES: "kube_feature_gates kubelet_feature_gates kube_apiserver_feature_gates "
            "kube_controller_feature_gates kube_scheduler_feature_gates kube_proxy_feature_gates",
            _QUANTITY: "kube_memory_reserved kube_cpu_reserved kube_ephemeral_storage_reserved "
            "system_memory_reserved system_cpu_reserved system_ephemeral_storage_reserved",
            _DURATION: "event_ttl_duration kube_apiserver_request_timeout kubelet_shutdown_grace_period "
            "kubelet_shutdown_grace_period_critical_pods",
            _one_of(
                "VersionTLS10", "VersionTLS11", "VersionTLS12", "VersionTLS13"
            ): "tls_min_version",
            _one_of("Always", "IfNotPresent", "Never"): "k8s_image_pull_policy",
            _one_of("systemd", "cgroupfs"): "kubelet_cgroup_driver docker_cgroup_driver",
            _matching(
                "a port range, such as 30000-32767", r"\d+(?:[-+]\d+)?"
            ): "kube_apiserver_node_port_range",
            Format(
                "a mapping with address and port", lambda value: isinstance(value, Mapping)
            ): "loadbalancer_apiserver",
        },
    ),
    (
        # Check apiserver_loadbalancer_domain_name only if it differs from the load balancer's address. That address is
        # its default, and is checked above.
        lambda v: (
            v["loadbalancer_apiserver"]
            and v["apiserver_loadbalancer_domain_name"] != v["loadbalancer_apiserver.address"]
        ),
        {_HOST: "apiserver_loadbalancer_domain_name"},
    ),
    (
        _on("loadbalancer_apiserver_localhost"),
        {_one_of("nginx", "haproxy"): "loadbalancer_apiserver_type"},
    ),
    (_on("kube_vip_enabled"), {_HOST: "kube_vip_address", _NAME: "kube_vip_leasename"}),
    (
        lambda v: v.on("kube_vip_enabled", "kube_vip_metrics_enabled"),
        {_PORT: "kube_vip_metrics_port"},
    ),
    (
        lambda v: v.on("kube_vip_enabled", "kube_vip_bgp_enabled"),
        {_IP: "kube_vip_bgp_routerid kube_vip_bgp_sourceip kube_vip_bgp_peeraddress"},
    ),
    (
        _on("enable_nodelocaldns"),
        {
            _IP: "nodelocaldns_ip",
            _PORT: "nodelocaldns_health_port nodelocaldns_second_health_port",
            _ZONES: "nodelocaldns_external_zones",
        },
    ),
    (
        lambda v: v.text("container_manager") == "containerd",
        {_PATH: "containerd_storage_dir containerd_state_dir"},
    ),
    (
        lambda v: v.text("container_manager") == "docker",
        {
            _PATH: "docker_daemon_graph docker_bin_dir",
            _list_of("URLs", _URL.accepts)._replace(hidden=True): "docker_registry_mirrors",
            _STRINGS: "docker_insecure_registries",
            _one_of("shared", "slave", "private"): "docker_mount_flags",
        },
    ),
    (lambda v: v.text("container_manager") == "crio", {_STRINGS: "crio_insecure_registries"}),
    (
        _uses("calico"),
        {
            _CIDR: "calico_pool_cidr calico_pool_cidr_ipv6",
            _CIDRS: "calico_advertise_service_external_ips calico_advertise_service_loadbalancer_ips",
            _PORT: "calico_vxlan_port",
            _DETECTION: "calico_ip_auto_method calico_ip6_auto_method",
            _one_of("kdd", "etcd"): "calico_datastore",
            _matching("a prefix length from 20 to 32", "2[0-9]|3[0-2]"): "calico_pool_blocksize",
        },
    ),
    (
        _uses("cilium"),
        {
            _CIDR: "cilium_pool_cidr cilium_pool_cidr_ipv6 cilium_native_routing_cidr cilium_native_routing_cidr_ipv6",
            _CIDRS: "cilium_non_masquerade_cidrs",
            _PORT: "cilium_agent_health_port",
            _PATH: "cilium_cert_dir cilium_cgroup_host_root",
            _NAMESPACE: "cilium_cluster_name",
        },
    ),
    (_uses("flannel"), {_PORT: "flannel_vxlan_port"}),
    (_uses("kube-router"), {_PORT: "kube_router_metrics_port", _PATH: "kube_router_metrics_path"}),
    (
        _uses("kube-ovn"),
        {
            _CIDR: "kube_ovn_node_switch_cidr kube_ovn_node_switch_cidr_ipv6",
            _one_of("geneve", "vxlan", "stt"): "kube_ovn_tunnel_type",
        },
    ),
    (
        _uses("custom_cni"),
        {
            _NAMESPACE: "custom_cni_chart_namespace custom_cni_namespace",
            _NAME: "custom_cni_chart_release_name",
        },
    ),
    (
        lambda v: (
            v.on("kube_oidc_auth") and not v.on("kube_apiserver_use_authentication_config_file")
        ),
        {
            _matching(
                "an https:// URL without credentials or a query", r"https://[^\s@?#]+", hidden=True
            ): "kube_oidc_url",
            _PATH: "kube_oidc_ca_file",
        },
    ),
    (_on("kube_webhook_token_auth"), {_URL: "kube_webhook_token_auth_url"}),
    (_on("kube_webhook_authorization"), {_URL: "kube_webhook_authorization_url"}),
    (_on("ntp_manage_config"), {_STRINGS: "ntp_servers"}),
    (
        _on("metallb_enabled"),
        {_NAMESPACE: "metallb_namespace", _PORT: "metallb_port metallb_memberlist_port"},
    ),
    (_on("metrics_server_enabled"), {_PORT: "metrics_server_container_port"}),
    (_on("registry_enabled"), {_NAMESPACE: "registry_namespace", _QUANTITY: "registry_disk_size"}),
    (_on("argocd_enabled"), {_NAMESPACE: "argocd_namespace"}),
    (
        _on("cert_manager_enabled"),
        {_NAMESPACE: "cert_manager_namespace cert_manager_leader_election_namespace"},
    ),
    (_on("csi_snapshot_controller_enabled"), {_NAMESPACE: "snapshot_controller_namespace"}),
    (_on("local_volume_provisioner_enabled"), {_NAMESPACE: "local_volume_provisioner_namespace"}),
    (
        _on("local_path_provisioner_enabled"),
        {
            _NAMESPACE: "local_path_provisioner_namespace",
            _NAME: "local_path_provisioner_storage_class",
            _PATH: "local_path_provisioner_claim_root",
        },
    ),
)


def _rule(used: Condition, name: str, form: Format) -> Rule:
    return Rule(
        lambda v: used(v) and v[name] and not form.accepts(v[name]),
        f"{name} is {'invalid' if form.hidden else f'<{name}>'}; expected {form.expected}.",
        f"Correct {name} in the inventory.",
    )


RULES = tuple(
    _rule(used, name, form)
    for used, table in FORMATS
    for form, names in table.items()
    for name in names.split()
)

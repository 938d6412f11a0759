# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Explanations and fixes for the Kubespray assertions that users hit most often.

This module holds only text: the assertions themselves, and whether they fail, are read from Kubespray. An assertion
that is not listed here is explained by its own expression.
"""

from __future__ import annotations

from typing import NamedTuple

from ..model import ASSERTION, Check, Stage

# The subnet variables, each with an example value.
_NETWORKS = {
    "kube_service_addresses": "10.233.0.0/18",
    "kube_pods_subnet": "10.233.64.0/18",
    "kube_service_addresses_ipv6": "fd85:ee78:d8a6:8607::1000/116",
    "kube_pods_subnet_ipv6": "fd85:ee78:d8a6:8607::1:0000/112",
}


class Explanation(NamedTuple):
    """The explanation of one assertion, and its fix."""

    meaning: str
    fix: str


_VERSION = "stop_if_unsupported_version_of_kubernetes"
_VERSION_KNOWN = "download_file_check_if_requested_kubernetes_are_supported"
_EXTERNAL_CA = (
    "stop_if_auto_renew_certificates_is_enabled_when_certificates_are_managed_externally_"
    "kube_external_ca_mode_is_true"
)

_WORDS = {
    "fail_if_removed_variables_are_used": Explanation(
        "Kubespray has removed these variables, and refuses to run if one is set.",
        "Remove them from group_vars, host_vars, the inventory and -e; Kubespray's release notes list the "
        "replacements.",
    ),
    "stop_if_unsupported_options_selected": Explanation(
        "This Kubespray does not support the variable's value.",
        "Set the variable to one of the values in the expression above.",
    ),
    "stop_if_download_localhost_is_enabled_but_download_run_once_is_not": Explanation(
        "download_localhost requires download_run_once.",
        "Set download_run_once: true as well, or download_localhost: false.",
    ),
    _VERSION_KNOWN: Explanation(
        "This Kubespray does not support the requested Kubernetes version.",
        "Set kube_version to a supported version, or remove it.",
    ),
    "stop_if_kata_containers_enabled_is_enabled_when_container_manager_is_docker": Explanation(
        "Kata containers run with containerd and CRI-O only.",
        "Set container_manager: containerd, or kata_containers_enabled: false.",
    ),
    "stop_if_gvisor_enabled_is_enabled_when_container_manager_is_not_containerd": Explanation(
        "gVisor runs with containerd only.",
        "Set container_manager: containerd, or gvisor_enabled: false.",
    ),
    "ensure_minimum_containerd_version": Explanation(
        "containerd_version is too old for this Kubespray.",
        "Remove containerd_version, or set it to containerd_min_version_required or later.",
    ),
    **{
        f"check_that_{name}_is_a_network_range": Explanation(
            "The value must be a network address, not a host address.",
            f"Set {name} to a network whose host bits are 0, such as {example}.",
        )
        for name, example in _NETWORKS.items()
    },
    "stop_if_kube_control_plane_group_is_empty": Explanation(
        "Without a host in kube_control_plane there is nothing to run the API server on.",
        "Put at least one host into the group kube_control_plane.",
    ),
    "stop_if_etcd_group_is_empty_in_external_etcd_mode": Explanation(
        "etcd is not managed by kubeadm, so the etcd group must list its hosts.",
        "Put an odd number of hosts into the group etcd, or set etcd_deployment_type: kubeadm.",
    ),
    _VERSION: Explanation(
        "This Kubespray no longer installs a Kubernetes as old as kube_version.",
        "Set kube_version to kube_version_min_required or later, remove it, or use an older Kubespray.",
    ),
    "stop_if_known_booleans_are_set_as_strings_use_json_format_on_cli_e_key_true": Explanation(
        "A boolean variable was given as a string, and any non-empty string counts as true.",
        "Pass the value as JSON, such as -e '{\"download_run_once\": false}', or without quotes in a variables file.",
    ),
    "stop_if_even_number_of_etcd_hosts": Explanation(
        "An even number of etcd members tolerates no more failures than one member fewer, and an even network split "
        "loses quorum.",
        "Add one member to the etcd group, or remove one.",
    ),
    "guarantee_that_enough_network_address_space_is_available_for_all_pods": Explanation(
        "A node's pod CIDR has fewer addresses than kubelet_max_pods.",
        "Lower kubelet_max_pods or kube_network_node_prefix (a smaller prefix gives a larger pod CIDR).",
    ),
    "stop_if_rbac_is_not_enabled_when_dashboard_is_enabled": Explanation(
        "The dashboard needs RBAC.",
        "Set rbac_enabled: true, or dashboard_enabled: false.",
    ),
    "check_cloud_provider_value": Explanation(
        "Kubernetes has removed the in-tree cloud providers.",
        "Set cloud_provider: external and external_cloud_provider, or remove cloud_provider.",
    ),
    "check_external_cloud_provider_value": Explanation(
        "Kubespray does not support this cloud provider.",
        "Set external_cloud_provider to one of the values in the expression above.",
    ),
    _EXTERNAL_CA: Explanation(
        "Certificates of an external CA cannot be renewed by kubeadm.",
        "Set auto_renew_certificates: false, or kube_external_ca_mode: false.",
    ),
    "stop_if_any_host_not_in_limit_does_not_have_a_fact_cache": Explanation(
        "With --limit, Kubespray reads the facts of the excluded hosts from the fact cache, but they are not cached.",
        "Remove --limit, or configure a fact cache (fact_caching in ansible.cfg) and run "
        "kubernetes_sigs.kubespray.facts without --limit first.",
    ),
    "stop_if_non_systemd_os_type": Explanation(
        "Kubespray starts every service through systemd.",
        "Use an operating system that runs systemd.",
    ),
    "stop_if_the_os_does_not_support": Explanation(
        "This Kubespray does not support the host's distribution.",
        "Use one of supported_os_distributions, or set allow_unsupported_distribution_setup: true.",
    ),
    "stop_if_memory_is_too_small_for_control_plane_nodes": Explanation(
        "A control plane host with less memory is likely to run out of memory under load.",
        "Give the host more memory, or lower minimal_master_memory_mb at your own risk.",
    ),
    "stop_if_memory_is_too_small_for_nodes": Explanation(
        "A node with less memory is likely to run out of memory under load.",
        "Give the host more memory, or lower minimal_node_memory_mb at your own risk.",
    ),
    "stop_if_cgroups_are_not_enabled_on_nodes": Explanation(
        "The container runtime and the kubelet need cgroups at /sys/fs/cgroup.",
        "Mount the cgroup file system. For a container, configure this on the underlying host; for a minimal VM, in "
        "the kernel.",
    ),
    "stop_if_ip_var_does_not_match_local_ips": Explanation(
        "The variable ip must be an address of the host itself; services listen on it.",
        "Set ip to an address that `ip addr` shows on the host. If other hosts connect through a different address, "
        "set that one as access_ip.",
    ),
    "stop_if_access_ip_is_not_pingable": Explanation(
        "The host cannot ping its own access_ip, or has no ping.",
        "If the shell on the host finds no ping, install iputils-ping or iputils. Otherwise fix access_ip or the "
        "network; set ping_access_ip: false if ICMP is filtered on purpose.",
    ),
    "stop_if_kernel_version_is_too_low_for_cilium": Explanation(
        "Cilium needs a newer kernel than the host runs.",
        "Upgrade the host's kernel, or choose another kube_network_plugin.",
    ),
    "stop_if_kernel_version_is_too_low_for_nftables": Explanation(
        "kube-proxy's nftables mode needs a newer kernel than the host runs.",
        "Upgrade the host's kernel, or set kube_proxy_mode: ipvs or iptables.",
    ),
    "stop_if_bad_hostname": Explanation(
        "A node name must be a lowercase DNS name.",
        "Rename the host in the inventory to lower-case letters, digits, '-' and '.'.",
    ),
    "stop_if_kernel_version_is_too_low_for_cilium_wireguard_encryption": Explanation(
        "WireGuard requires kernel 5.6 or later.",
        "Upgrade the host's kernel, or set cilium_encryption_type: ipsec.",
    ),
    "flannel_stop_if_kernel_version_is_too_low_for_flannel_wireguard_encryption": Explanation(
        "WireGuard requires kernel 5.6 or later.",
        "Upgrade the host's kernel, or choose another flannel_backend_type.",
    ),
}

# Declare a check, and thereby a short name, for each of these Kubespray assertions, which no preflight check covers. An
# assertion that no check mentions gets its name from its task.
CHECKS = tuple(
    Check(name, title, "block", Stage.INVENTORY, ASSERTION, kubespray=(assertion,))
    for name, title, assertion in (
        ("removed_variables", "no removed Kubespray variable is set",
         "fail_if_removed_variables_are_used"),
        ("options", "variables with fixed choices have supported values", "stop_if_unsupported_options_selected"),
        ("download_localhost", "download_localhost is used with download_run_once",
         "stop_if_download_localhost_is_enabled_but_download_run_once_is_not"),
        ("kata_engine", "the container runtime supports Kata containers",
         "stop_if_kata_containers_enabled_is_enabled_when_container_manager_is_docker"),
        ("gvisor_engine", "the container runtime supports gVisor",
         "stop_if_gvisor_enabled_is_enabled_when_container_manager_is_not_containerd"),
        ("containerd_version", "Kubespray supports the containerd version", "ensure_minimum_containerd_version"),
        *((f"{name}_range", f"{name} is a subnet", f"check_that_{name}_is_a_network_range") for name in _NETWORKS),
        ("no_control_plane", "the kube_control_plane group is not empty", "stop_if_kube_control_plane_group_is_empty"),
        ("no_etcd", "the etcd group is not empty", "stop_if_etcd_group_is_empty_in_external_etcd_mode"),
        ("kube_version", "Kubespray still supports the Kubernetes version", _VERSION),
        ("string_booleans", "boolean variables are not strings",
         "stop_if_known_booleans_are_set_as_strings_use_json_format_on_cli_e_key_true"),
        ("pod_addresses", "a node's pod CIDR has an address for each pod",
         "guarantee_that_enough_network_address_space_is_available_for_all_pods"),
        ("dashboard_rbac", "RBAC is enabled if the dashboard is enabled",
         "stop_if_rbac_is_not_enabled_when_dashboard_is_enabled"),
        ("cloud_provider", "no in-tree cloud provider is configured", "check_cloud_provider_value"),
        ("external_cloud_provider", "Kubespray supports the cloud provider", "check_external_cloud_provider_value"),
        ("external_ca_renewal", "automatic certificate renewal is off with an external CA", _EXTERNAL_CA),
        ("cgroups", "control groups are mounted", "stop_if_cgroups_are_not_enabled_on_nodes"),
        ("access_ip_ping", "the host can ping its access_ip", "stop_if_access_ip_is_not_pingable"),
        ("cilium_wireguard_kernel", "the kernel has WireGuard if Cilium uses it",
         "stop_if_kernel_version_is_too_low_for_cilium_wireguard_encryption"),
        ("flannel_wireguard_kernel", "the kernel has WireGuard if flannel uses it",
         "flannel_stop_if_kernel_version_is_too_low_for_flannel_wireguard_encryption"),
    )
)  # fmt: skip


def words(gate_id: str) -> Explanation:
    """Return the explanation and fix for an assertion, or generic ones if it is not listed."""
    return _WORDS.get(gate_id) or Explanation(
        "Kubespray stops unless the condition above is true.",
        "Change the variables above or the host configuration so that the condition is true.",
    )


def unevaluable(error: str) -> Explanation:
    """Return the explanation and fix for an assertion whose expression raises `error`."""
    return Explanation(
        f"Ansible cannot evaluate the condition: {error.rstrip('.')}.",
        "Check the types of the variables above. If they are right, this is a fault of the installed Kubespray: use "
        "another release.",
    )

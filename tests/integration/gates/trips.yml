---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The variables that make each of Kubespray's assertions fail. The entries of `hosts` share one playbook run, with one
# host per assertion. Each entry of `runs` needs a separate run, because Kubespray evaluates that assertion once for all
# hosts.
hosts:
  stop_if_non_systemd_os_type: {gate_facts: {ansible_service_mgr: sysvinit}}
  stop_if_the_os_does_not_support: {gate_facts: {ansible_distribution: BeOS}}
  stop_if_the_container_manager_is_unsupported_on_opensuse_microos:
    container_manager: crio
    gate_facts: {ansible_distribution: openSUSE MicroOS}
  stop_if_memory_is_too_small_for_control_plane_nodes:
    minimal_master_memory_mb: 99999999
    groups: [kube_control_plane]
  stop_if_memory_is_too_small_for_nodes: {minimal_node_memory_mb: 99999999}
  stop_if_ip_var_does_not_match_local_ips: {ip: 192.0.2.9, access_ip: 10.95.1.11}
  stop_if_access_ip_is_not_pingable: {access_ip: 192.0.2.99}
  stop_if_kernel_version_is_too_low_for_cilium:
    kube_network_plugin: cilium
    kube_owner: root
    gate_facts: {ansible_kernel: 4.4.0-1}
  stop_if_kernel_version_is_too_low_for_nftables: {kube_proxy_mode: nftables, gate_facts: {ansible_kernel: 4.18.0-1}}
  stop_if_bad_hostname: {name: Bad_Name}
  stop_if_kernel_version_is_too_low_for_cilium_wireguard_encryption:
    kube_network_plugin: cilium
    kube_owner: root
    cilium_encryption_enabled: true
    cilium_encryption_type: wireguard
    gate_facts: {ansible_kernel: 5.4.0-1}
  stop_if_kube_owner_is_not_root_when_using_cilium: {kube_network_plugin: cilium}
  flannel_stop_if_kernel_version_is_too_low_for_flannel_wireguard_encryption:
    kube_network_plugin: flannel
    flannel_backend_type: wireguard
    gate_facts: {ansible_kernel: 5.4.0-1}
  stop_if_unsupported_version_of_kubernetes: {kube_version: 1.2.3}
  guarantee_that_enough_network_address_space_is_available_for_all_pods:
    kube_network_plugin: flannel
    kubelet_max_pods: 1000
  check_cloud_provider_value: {cloud_provider: aws}
  check_external_cloud_provider_value: {cloud_provider: external, external_cloud_provider: nobody}
  stop_if_rbac_is_not_enabled_when_dashboard_is_enabled: {dashboard_enabled: true, rbac_enabled: false}
  stop_if_auto_renew_certificates_is_enabled_when_certificates_are_managed_externally_kube_external_ca_mode_is_true:
    kube_external_ca_mode: true
    auto_renew_certificates: true
runs:
  check_that_ipv4_ip_range_is_enough_for_the_nodes:
    extra: {kube_network_plugin: flannel, kube_network_node_prefix: 17}
  check_that_ipv6_ip_range_is_enough_for_the_nodes:
    extra: {kube_network_plugin: flannel, ipv6_stack: true, kube_network_node_prefix_ipv6: 100}
  stop_if_kube_control_plane_group_is_empty: {drop: kube_control_plane}
  stop_if_etcd_group_is_empty_in_external_etcd_mode: {drop: etcd}
  stop_if_known_booleans_are_set_as_strings_use_json_format_on_cli_e_key_true: {extra: {download_run_once: "false"}}
  stop_if_even_number_of_etcd_hosts: {members: 2}
  stop_if_any_host_not_in_limit_does_not_have_a_fact_cache: {limit: h1}
  stop_if_cgroups_are_not_enabled_on_nodes: {fault: cgroups}
  stop_if_legacy_encapsulation_variables_are_detected_ipip: {extra: {ipip: true}}
  stop_if_legacy_encapsulation_variables_are_detected_ipip_mode: {extra: {ipip_mode: Always}}
  stop_if_legacy_encapsulation_variables_are_detected_calcio_ipam_autoallocateblocks:
    extra: {calcio_ipam_autoallocateblocks: true}
  stop_if_supported_calico_versions: {extra: {calico_version: 0.0.1}}
  check_that_cluster_id_is_set_and_a_valid_ipv4_address_if_calico_rr_enabled: {extra: {peer_with_calico_rr: true}}
  check_vars_defined_correctly: {extra: {calico_pool_name: "a pool!"}}
  check_calico_network_backend_defined_correctly: {extra: {calico_network_backend: smoke}}
  check_ipip_and_vxlan_mode_defined_correctly: {extra: {calico_ipip_mode: Perhaps}}
  check_ipip_and_vxlan_mode_if_simultaneously_enabled: {extra: {calico_ipip_mode: Always, calico_vxlan_mode: Always}}
  check_if_inventory_match_current_cluster_configuration: {fault: calico_pool}
  check_kdd_calico_datastore_if_calico_apiserver_enabled:
    extra: {calico_apiserver_enabled: true, calico_datastore: etcd}
  check_kdd_calico_datastore_if_typha_enabled: {extra: {typha_enabled: true, calico_datastore: etcd}}
  check_ipip_mode_is_never_for_calico_ipv6: {extra: {ipv6_stack: true, calico_ipip_mode_ipv6: Always}}
# Checks that cannot be made to fail here, and why.
unreachable:
  check_ipip_and_vxlan_mode_if_simultaneously_enabled_2: the same condition as the check before it, which stops first
  check_that_calico_rr_nodes_are_in_k8s_cluster_group: Kubespray itself puts calico_rr into k8s_cluster
  check_if_ipv6_inventory_match_current_cluster_configuration: asks for a variable that Kubespray never sets
  get_current_calico_version: a shell pipeline on a running cluster; the audit calls it unknown there
  assert_that_current_calico_version_is_enough_for_upgrade: needs a running cluster; the audit calls it unknown there

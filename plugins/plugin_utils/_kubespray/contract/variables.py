# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The variables of Kubespray that this collection reads or sets. An undefined one would count as "not set"."""

from __future__ import annotations

from .declared import Item, Use

# Variables whose default must be a list.
_LISTS = """
    authorization_modes cilium_non_masquerade_cidrs cloud_resolver containerd_additional_runtimes
    containerd_registries_mirrors containerd_registry_auth crio_insecure_registries crio_registries
    custom_cni_manifests docker_dns_search_domains docker_insecure_registries docker_registry_mirrors
    kube_apiserver_authentication_config_jwt kube_apiserver_authorization_config_authorizers
    kube_apiserver_disable_admission_plugins kube_apiserver_enable_admission_plugins kube_apiserver_feature_gates
    kube_controller_feature_gates kube_encryption_resources kube_feature_gates kube_proxy_exclude_cidrs
    kube_proxy_feature_gates kube_proxy_ipvs_modules kube_router_extra_args kube_scheduler_feature_gates
    kubeadm_feature_gates kubeadm_ignore_preflight_errors kubeadm_patches kubelet_custom_flags kubelet_feature_gates
    ntp_servers supported_os_distributions upstream_dns_servers
"""
# Variables whose default must be a dictionary.
_DICTIONARIES = """
    _host_architecture_groups cilium_config_extra_vars cilium_extra_values containerd_runc_runtime download_defaults
    downloads kube_apiserver_admission_event_rate_limits kube_kubeadm_apiserver_extra_args
    kube_kubeadm_controller_extra_args kube_kubeadm_scheduler_extra_args kubeadm_checksums kubeadm_images
    kubectl_checksums kubelet_checksums kubelet_config_extra_args kubelet_config_extra_args_cgroupfs
    kubelet_csr_approver_values
"""
# Other variables that a role must define.
_DEFAULTS = """
    alb_ingress_controller_namespace allow_ungraceful_removal apiserver_loadbalancer_domain_name argocd_enabled
    argocd_namespace argocd_version audit_policy_file audit_webhook_config_file azure_csi_enabled bin_dir
    calico_bgp_listen_port calico_bpf_enabled calico_datastore calico_ipam_host_local calico_ipip_mode
    calico_ipip_mode_ipv6 calico_network_backend calico_nftable_mode calico_pool_blocksize calico_version
    calico_vxlan_mode calico_vxlan_mode_ipv6 calico_vxlan_port calico_wireguard_enabled cert_management
    cert_manager_enabled cert_manager_namespace cert_manager_version cilium_agent_health_port
    cilium_auto_direct_node_routes cilium_cli_version cilium_cluster_name cilium_deploy_additionally
    cilium_enable_hubble cilium_encryption_enabled cilium_encryption_type cilium_envoy_image_repo
    cilium_envoy_image_tag cilium_hubble_envoy_image_repo cilium_hubble_envoy_image_tag
    cilium_identity_allocation_mode cilium_install_extra_flags cilium_ipam_mode cilium_kube_proxy_replacement
    cilium_mtu cilium_operator_image_repo cilium_operator_image_tag cilium_tunnel_mode cilium_version
    cinder_csi_enabled cloud_provider cluster_name cni_bin_owner container_manager containerd_bin_dir
    containerd_cfg_dir containerd_default_runtime containerd_enable_selinux containerd_extra_args
    containerd_snapshotter containerd_static_binary containerd_storage_dir containerd_use_systemd_cgroup
    containerd_version control_plane_node_become_ready_tries coredns_version credentials_dir crio_root
    csi_snapshot_controller_enabled custom_cni_chart_namespace custom_cni_chart_ref custom_cni_chart_release_name
    custom_cni_chart_repository_url custom_cni_namespace deploy_container_engine disable_host_nameservers dns_domain
    dns_mode dns_servers docker_cgroup_driver docker_daemon_graph download_always_pull download_container
    download_delegate download_force_cache download_localhost download_run_once download_validate_certs
    drain_fallback_enabled drain_fallback_grace_period drain_fallback_retries drain_fallback_retry_delay_seconds
    drain_fallback_timeout drain_grace_period drain_nodes drain_pod_selector drain_retries drain_retry_delay_seconds
    drain_timeout enable_nodelocaldns enable_nodelocaldns_secondary etcd_access_address etcd_backup_prefix
    etcd_backup_retention_count etcd_binary_checksum etcd_cert_dir etcd_client_url etcd_config_dir etcd_data_dir
    etcd_deployment_type etcd_election_timeout etcd_events_client_url etcd_events_cluster_enabled
    etcd_events_cluster_setup etcd_events_data_dir etcd_events_peer_url etcd_heartbeat_interval etcd_member_name
    etcd_peer_url etcd_retries etcd_script_dir etcd_version external_cloud_provider flannel_backend_type
    flannel_version flannel_vxlan_port flush_iptables force_etcd_cert_refresh gateway_api_channel gateway_api_enabled
    gateway_api_version gcp_pd_csi_enabled gvisor_enabled haproxy_config_dir host_architecture ignore_assert_errors
    image_arch image_command_tool image_pull_command ipv4_stack ipv6_stack is_fedora_coreos k8s_image_pull_policy
    kata_containers_enabled kube_api_anonymous_auth kube_apiserver_admission_control_config_file
    kube_apiserver_bind_address kube_apiserver_global_endpoint kube_apiserver_node_port_range kube_apiserver_port
    kube_apiserver_use_authentication_config_file kube_apiserver_use_authorization_config_file kube_cert_dir
    kube_config_dir kube_controller_manager_allocate_node_cidrs kube_controller_manager_bind_address
    kube_encrypt_secret_data kube_encrypt_token kube_encryption_algorithm
    kube_etcd_cacert_file kube_etcd_cert_file kube_etcd_key_file kube_external_ca_mode kube_manifest_dir
    kube_network_node_prefix kube_network_plugin kube_network_plugin_multus kube_node_addresses kube_oidc_auth
    kube_override_hostname kube_ovn_node_switch_cidr kube_ovn_tunnel_type kube_owner kube_pod_security_use_default
    kube_pods_subnet kube_pods_subnet_ipv6 kube_profiling kube_proxy_deployed kube_proxy_healthz_bind_address
    kube_proxy_masquerade_all kube_proxy_masquerade_bit kube_proxy_metrics_bind_address kube_proxy_min_sync_period
    kube_proxy_mode kube_proxy_nodeport_addresses kube_proxy_scheduler kube_proxy_strict_arp kube_proxy_sync_period
    kube_proxy_tcp_fin_timeout kube_proxy_tcp_timeout kube_proxy_udp_timeout kube_read_only_port kube_resolv_conf
    kube_router_enable_metrics kube_router_metrics_path kube_router_metrics_port kube_router_peer_router_asns
    kube_router_peer_router_ips kube_router_run_router kube_router_run_service_proxy kube_router_version
    kube_scheduler_bind_address kube_service_addresses kube_service_addresses_ipv6 kube_token_auth kube_version
    kube_vip_address kube_vip_arp_enabled kube_vip_bgp_enabled kube_vip_bgp_peeraddress kube_vip_bgp_sourceif
    kube_vip_bgppeers kube_vip_controlplane_enabled kube_vip_enabled kube_vip_interface kube_vip_lb_enable
    kube_vip_leasename kube_vip_metrics_enabled kube_vip_metrics_port kube_vip_services_enabled
    kube_vip_services_interface kube_webhook_authorization kube_webhook_token_auth kubeadm_image_repo
    kubeadm_init_phases_skip kubeadm_patches_dir kubelet_csr_approver_enabled kubelet_csr_approver_namespace
    kubelet_csr_approver_repository_url kubelet_enforce_node_allocatable kubelet_fail_cgroup_v1 kubelet_fail_swap_on
    kubelet_flexvolumes_plugins_dir kubelet_healthz_port kubelet_rotate_server_certificates kubelet_secure_addresses
    kubelet_shutdown_grace_period kubelet_shutdown_grace_period_critical_pods kubelet_systemd_hardening
    kubernetes_audit loadbalancer_apiserver_localhost loadbalancer_apiserver_type local_path_provisioner_claim_root
    local_path_provisioner_enabled local_path_provisioner_namespace local_path_provisioner_storage_class
    local_path_provisioner_version local_release_dir local_volume_provisioner_enabled
    local_volume_provisioner_namespace local_volume_provisioner_storage_classes local_volume_provisioner_version
    macvlan_interface manual_dns_server metallb_enabled metallb_memberlist_port metallb_port metallb_speaker_enabled
    metallb_version metrics_server_container_port metrics_server_enabled metrics_server_host_network
    metrics_server_kubelet_insecure_tls metrics_server_version minimal_master_memory_mb minimal_node_memory_mb
    multus_version nginx_config_dir node_feature_discovery_enabled node_feature_discovery_namespace
    node_feature_discovery_version nodelocaldns_health_port nodelocaldns_ip nodelocaldns_prometheus_port
    nodelocaldns_second_health_port nodelocaldns_secondary_prometheus_port nodelocaldns_version ntp_enabled
    ntp_manage_config ntp_package nvidia_accelerator_enabled override_system_hostname peer_with_calico_rr
    ping_access_ip preinstall_selinux_state registry_disk_size registry_enabled registry_namespace
    registry_storage_access_mode registry_storage_class remove_anonymous_access remove_default_searchdomains
    resolvconf_mode runc_bin_dir runc_package_name scheduler_plugins_enabled scheduler_plugins_namespace
    scheduler_plugins_version skip_downloads skip_http_proxy_on_os_packages skip_kubeadm_images skydns_server
    skydns_server_secondary snapshot_controller_namespace sysctl_file_path sysctl_ignore_unknown_keys system_upgrade
    systemd_resolved_disable_stub_listener typha_enabled upcloud_csi_enabled upgrade_cluster_setup
    upgrade_node_always_cordon upgrade_node_confirm upgrade_node_fail_if_drain_fails upgrade_node_pause_seconds
    upgrade_node_post_upgrade_confirm upgrade_node_post_upgrade_pause_seconds vsphere_csi_enabled
    vsphere_csi_namespace
"""
# Variables that Kubespray must mention. They have no default, or not in every release.
_READ = """
    access_ip additional_no_proxy allow_unsupported_distribution_setup calico_advertise_cluster_ips
    calico_ip_auto_method calico_mtu calico_pool_cidr calico_pool_cidr_ipv6 calico_veth_mtu cilium_pool_cidr
    dns_etchosts docker_mount_flags docker_options etcd_metrics_port flannel_interface flannel_interface_regexp
    http_proxy https_proxy https_proxy_cert_file kube_control_plane kube_oidc_ca_cert kube_oidc_ca_file
    kube_oidc_client_id kube_oidc_groups_claim kube_oidc_groups_prefix kube_oidc_url kube_oidc_username_claim
    kube_oidc_username_prefix kube_ovn_iface kube_ovn_mtu kube_proxy_remove kube_webhook_authorization_url
    kube_webhook_token_auth_url kubeadm_certificate_key kubelet_cgroup_driver loadbalancer_apiserver
    loadbalancer_apiserver_healthcheck_port loadbalancer_apiserver_port metallb_config metallb_namespace no_proxy
    node_labels node_taints nodelocaldns_external_zones peer_with_router post_upgrade_hooks
    supplementary_addresses_in_ssl_keys tls_min_version
"""
# The keys that the code reads inside a variable. * stands for any key.
_KEYS = """
    downloads.*.checksum downloads.*.container downloads.*.enabled downloads.*.file downloads.*.groups downloads.*.repo
    downloads.*.tag downloads.*.url downloads.etcd downloads.helm downloads.kubelet.dest
"""
# The first release that has the variable, if it is later than v2.29.0.
_SINCE = {
    "cilium_envoy_image_repo": "2.32.0",
    "cilium_envoy_image_tag": "2.32.0",
    "control_plane_node_become_ready_tries": "2.30.0",
    "custom_cni_namespace": "2.32.0",
    "kube_apiserver_authentication_config_jwt": "2.31.0",
    "kube_apiserver_use_authentication_config_file": "2.31.0",
    "kube_controller_manager_allocate_node_cidrs": "2.32.0",
    "kube_vip_bgp_sourceif": "2.31.0",
    "kube_vip_metrics_enabled": "2.32.0",
    "kube_vip_metrics_port": "2.32.0",
    "kubelet_fail_cgroup_v1": "2.31.0",
}
# The first release that no longer has the variable.
_BEFORE = {"cilium_hubble_envoy_image_repo": "2.32.0", "cilium_hubble_envoy_image_tag": "2.32.0"}

ITEMS = [
    Item(kind, name, use, since=_SINCE.get(name, ""), before=_BEFORE.get(name, ""))
    for kind, names, use in (
        ("list variable", _LISTS, Use.SETTINGS),
        ("dictionary variable", _DICTIONARIES, Use.SETTINGS),
        ("default", _DEFAULTS, Use.SETTINGS),
        ("variable", _READ, Use.SETTINGS),
        ("key", _KEYS, Use.DOWNLOADS),
    )
    for name in names.split()
]

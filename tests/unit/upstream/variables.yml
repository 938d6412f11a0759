---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A decision for each variable in Kubespray's inventory/sample/group_vars that names an address, name, interface, port,
# path, URL or version: the checks that cover it, or why none does. A * stands for any text.
- checks: [setting_invalid]
  variables: >-
    kube_script_dir kube_manifest_dir kube_cert_dir kube_token_dir kubelet_flexvolumes_plugins_dir kubeadm_patches_dir
    sysctl_file_path dns_domain supplementary_addresses_in_ssl_keys tls_min_version containerd_state_dir docker_bin_dir
    docker_registry_mirrors docker_insecure_registries crio_insecure_registries kube_vip_leasename kube_vip_bgp_sourceip
    calico_advertise_service_external_ips calico_advertise_service_loadbalancer_ips calico_ip6_auto_method
    cilium_cert_dir cilium_cgroup_host_root cilium_cluster_name cilium_non_masquerade_cidrs
    cilium_native_routing_cidr_ipv6 kube_ovn_node_switch_cidr_ipv6 kube_router_metrics_path custom_cni_chart_namespace
    custom_cni_namespace
    registry_namespace argocd_namespace cert_manager_namespace cert_manager_leader_election_namespace metallb_namespace
    snapshot_controller_namespace local_volume_provisioner_namespace local_path_provisioner_namespace
    local_path_provisioner_storage_class local_path_provisioner_claim_root ntp_servers
- checks: [setting_invalid, disk_space_low, mount_read_only]
  variables: bin_dir etcd_data_dir kube_config_dir containerd_storage_dir docker_daemon_graph
- checks: [disk_space_low, mount_read_only]
  variables: local_release_dir
- checks: [setting_invalid, port_taken]
  variables: >-
    kube_apiserver_port kube_read_only_port loadbalancer_apiserver_port loadbalancer_apiserver_healthcheck_port
    nodelocaldns_health_port nodelocaldns_second_health_port calico_vxlan_port flannel_vxlan_port
    cilium_agent_health_port kube_router_metrics_port metallb_port metallb_memberlist_port kube_vip_metrics_port
- checks: [setting_invalid, api_endpoint_misconfigured, api_endpoint_unreachable]
  variables: loadbalancer_apiserver apiserver_loadbalancer_domain_name
- checks: [setting_invalid, api_endpoint_misconfigured, api_endpoint_unreachable, node_address_conflict]
  variables: kube_vip_address
- checks: [interface_missing]
  variables: >-
    kube_vip_interface kube_vip_bgp_sourceif flannel_interface flannel_interface_regexp macvlan_interface kube_ovn_iface
    calico_ip_auto_method
- checks: [setting_invalid, dns_misconfigured, dns_forwarding_broken, dns_upstream_unreachable]
  variables: upstream_dns_servers
- checks: [setting_invalid, dns_upstream_unreachable]
  variables: nodelocaldns_external_zones
- checks: [dns_misconfigured]
  variables: manual_dns_server searchdomains skydns_server skydns_server_secondary nodelocaldns_ip
- checks: [network_misconfigured]
  variables: >-
    kube_owner calico_pool_cidr calico_pool_cidr_ipv6 cilium_native_routing_cidr kube_router_peer_router_ips
    custom_cni_manifests custom_cni_chart_release_name custom_cni_chart_ref
- checks: [network_misconfigured, node_address_conflict]
  variables: kube_ovn_node_switch_cidr
- checks: [network_misconfigured, pod_network_overlap, pod_network_small, pod_service_overlap]
  variables: kube_pods_subnet kube_pods_subnet_ipv6
- checks: [network_misconfigured, service_network_overlap, service_network_small]
  variables: kube_service_addresses kube_service_addresses_ipv6
- checks: [setting_invalid, component_misconfigured]
  variables: kube_oidc_url kube_webhook_token_auth_url kube_webhook_authorization_url metrics_server_container_port
- checks: [component_misconfigured]
  variables: containerd_default_runtime kube_oidc_client_id
- checks: [component_misconfigured, node_address_conflict]
  variables: metallb_config
- checks: [setting_invalid, prerequisite_missing]
  variables: kube_oidc_ca_file
- checks: [cluster_setting_changed]
  variables: cluster_name
- checks: [access_ip_ping, port_blocked]
  variables: access_ip
- checks: [download_url_invalid, download_unreachable]
  variables: files_repo github_url dl_k8s_io_url storage_googleapis_url get_helm_url *_download_url
- checks: [registry_invalid, image_reference_invalid, registry_unreachable]
  variables: >-
    registry_host kube_image_repo gcr_image_repo github_image_repo docker_image_repo quay_image_repo
    local_path_provisioner_image_repo containerd_registries_mirrors
- checks: [proxy_invalid, download_unreachable, registry_unreachable]
  variables: http_proxy https_proxy no_proxy additional_no_proxy https_proxy_cert_file
- why: Kubespray asserts it, and the audit evaluates that assertion.
  variables: calico_pool_name
- why: Only the cloud provider's API can confirm it, and preflight uses no cloud credentials.
  variables: >-
    aws_* azure_* cinder_* external_h* external_openstack_* external_oracle_* external_vsphere_* gcp_* oci_*
    openstack_* upcloud_* storage_classes
- why: Not covered. Kubespray adds Docker's repository during the run; only those already on the host are tested.
  variables: yum_repo debian_repo ubuntu_repo *_repo_base_url *_repo_gpgkey *_repo_repokey
- why: Only Red Hat's servers can confirm it.
  variables: rh_subscription_username
- why: Kubespray reads it only to remove an old repository during a reset.
  variables: crio_download_base crio_download_crio
- checks: [download_unreachable]
  variables: custom_cni_chart_repository_url
- why: Helm resolves it during the run, and is not installed before.
  variables: custom_cni_chart_repository_name custom_cni_chart_repository_username custom_cni_chart_version
- why: Kubespray derives it or creates what it names, so there is nothing to find beforehand.
  variables: >-
    credentials_dir kube_apiserver_ip kube_cert_group kube_etcd_*_file kubelet_config_dir default_kubelet_config_dir
    kubelet_*_cgroups* *_reserved_cgroups* cilium_cni_log_file cilium_hubble_peer_service_cluster_domain
    containerd_debug_address node_feature_discovery_*_sa_name local_volume_provisioner_storage_classes
- why: A free choice that nothing on the hosts has to match.
  variables: >-
    calico_cni_name coredns_k8s_external_zone coredns_kubernetes_extra_domains kube_ovn_vlan_name kube_ovn_ic_zone
- why: It is used from inside the running cluster, and a wrong value does not fail the installation.
  variables: >-
    kube_ovn_external_* kube_ovn_ic_dbhost kube_router_peer_router_ports cilium_loadbalancer_ip_pools nvidia_*
    registry_storage_class local_path_provisioner_helper_image_* metrics_server_kubelet_preferred_address_types
- why: A filter that may match nothing on some hosts.
  variables: kube_proxy_nodeport_addresses calico_felix_mtu_iface_pattern
- why: Kube-OVN's underlay and address management are not modelled; verify tests the resulting pod network.
  variables: kube_ovn_default_* kube_ovn_pool_cidr_ipv6
- why: Not covered. This optional listener is not in the list of ports.
  variables: containerd_metrics_address cilium_operator_api_serve_addr
- why: Not covered. The name checks use the inventory name.
  variables: kube_override_hostname
- why: It applies to Docker's devicemapper driver, which Docker has removed.
  variables: docker_container_storage_setup_devs

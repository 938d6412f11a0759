# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The public names of all releases, separated by spaces. Written by test_released_names.py.
---
callback cleaned_facts options: enabled enabled@K8N_CLEANED_FACTS enabled@callback_cleaned_facts.enabled
callback compiled_modules options: enabled enabled@K8N_COMPILED_MODULES
  enabled@callback_compiled_modules.enabled
callback compiled_templates options: enabled enabled@K8N_COMPILED_TEMPLATES
  enabled@callback_compiled_templates.enabled
callback grouped_forks options: enabled enabled@K8N_GROUPED_FORKS enabled@callback_grouped_forks.enabled
callback loaded_filters options: enabled enabled@K8N_LOADED_FILTERS enabled@callback_loaded_filters.enabled
callback progress options: log_dir log_dir@K8N_PROGRESS_LOG_DIR log_dir@callback_progress.log_dir
checks: access_ip_ping addon_incomplete ansible_core_version api_address_down
  api_address_missing api_endpoint_misconfigured api_endpoint_unreachable
  api_server_not_ready api_server_silent api_servers_differ api_service_unavailable
  apparmor_missing apt_locked apt_unusable architecture_unsupported become_failed
  become_password_not_given between_failed boolean_as_text callback_missing
  certificate_expires cgroup_controller_missing cgroup_v1 cgroups check_crashed
  check_timed_out checksum_missing cilium_wireguard_kernel clock_off clock_offset
  cloud_init_overwrites cloud_provider cluster_dns_down cluster_dns_silent
  cluster_member_moved cluster_needs_recovery cluster_setting_changed cluster_unreadable
  collection_missing collection_version component_misconfigured config_key_deprecated
  config_key_removed config_key_unknown config_named_missing config_not_read
  config_overridden config_section_unknown config_world_writable configuration_not_loaded
  container_engine_not_running container_engine_replaced containerd_version
  control_path_long control_path_shared control_persist_off control_plane_component_missing
  control_plane_component_unhealthy control_plane_left control_plane_missing
  controller_memory_low controller_unknown cpu_low daemonset_incomplete
  dashboard_rbac default_route_missing disk_space_low disruption_never_allowed
  dns_forwarding_broken dns_misconfigured dns_policy_refuses dns_upstream_unreachable
  download_localhost download_unreachable download_url_invalid etcd_alarm
  etcd_clusters_differ etcd_database_large etcd_disk_slow etcd_member_foreign
  etcd_member_missing etcd_member_unhealthy etcd_members etcd_no_leader
  etcd_not_pinned etcd_raft_terms_differ etcd_rtt_high etcd_unreadable even_etcd
  external_ca_renewal external_cloud_provider fact_cache_public facts_not_injected
  firewall_active flannel_wireguard_kernel forks_high forks_low gvisor_engine
  hardening_not_in_effect host_changed host_in_no_group host_key_checking_off
  host_key_duplicate host_not_ready host_to_pod_blocked hostname_duplicate
  hostname_fqdn_differs hostname_invalid hostname_mismatch hostname_not_in_hosts
  image_reference_invalid image_registry_silent image_store_unusable inodes_low
  interface_missing ip_duplicate ip_not_on_interface ip_not_set ip_wrong_family
  kata_engine kernel_forwarding_off kernel_module_missing kernel_old kernel_option_missing
  known_hosts_discarded kube_pods_subnet_ipv6_range kube_pods_subnet_range
  kube_service_addresses_ipv6_range kube_service_addresses_range kube_version
  kube_version_end_of_life kube_version_unknown kubeadm_init_unfinished
  kubeadm_join_unfinished kubeadm_program_missing kubelet_not_running kubelet_refused
  kubelet_resolv_conf_missing kubelet_unreachable kubelet_without_api_server
  kubernetes_version_differs kubespray_changed kubespray_missing kubespray_unreadable
  library_missing library_version limit_without_fact_cache locale_missing
  localhost_in_inventory login_tmp_not_writable mac_duplicate machine_id_duplicate
  memory_low mirror_file_wrong mirror_image_missing mount_noexec mount_read_only
  mtu_path name_server_missing name_server_silent name_server_slow network_misconfigured
  network_on_two_interfaces network_plugin_unfinished no_control_plane no_etcd
  node_address_conflict node_cordoned node_foreign node_missing node_name_duplicate
  node_name_not_in_dns node_not_in_flannel node_not_ready node_not_tested
  node_port_unreachable node_pressure node_role_wrong node_tainted node_uninitialized
  open_files_low options os_release_unlisted os_unsupported other_cluster
  packages_broken pod_addresses pod_dns_failed pod_egress_failed pod_mtu_wrong
  pod_network_broken pod_network_overlap pod_network_small pod_not_started
  pod_range_differs pod_service_overlap pod_to_api_blocked port_blocked
  port_taken prerequisite_missing probe_failed product_uuid_duplicate proxy_invalid
  python_missing python_version referenced_file_missing registry_invalid
  registry_plain_http registry_unreachable remains_of_cluster removed_variables
  selinux_enforcing service_network_overlap service_network_small service_not_enabled
  service_unreachable setting_invalid snapshot_cannot_rebuild snapshot_missing
  snapshot_outdated snapshot_single_copy ssh_common_args_lost ssh_high_rtt
  ssh_slow_connect ssh_timeout_short sshd_max_sessions sshd_max_startups
  state_unreadable static_pod_not_listed string_booleans sudo_missing sudo_not_permitted
  sudo_password_required sudo_password_wrong sudo_prompt_unknown sudo_requires_tty
  sudo_slow sudo_timed_out swap_on sysctl_key_unknown sysctl_not_loaded
  sysctl_overridden system_image_not_pulled system_object_missing system_pod_logs_errors
  system_pod_not_placed system_pod_not_running systemd_missing task_timeout_short
  template_fails time_not_synchronised timeout_short unreachable upgrade_unfinished
  variable_overridden variable_unread version_skew webhook_silent workload_not_created
  workload_not_tested zone_loss
inventory ip_list options: allow_even_etcd bastion control_plane dedicated_control_plane_from
  dedicated_etcd_from etcd etcd_placement etcd_placement=first etcd_placement=near_control_plane
  etcd_placement=spread exclude layout layout=auto layout=stacked local_connection
  local_connection=auto local_connection=never naming nodes nodes@K8N_NODES
  nodes_file plugin plugin=k8n.cluster.ip_list role_names vars workers zones
modules batches options: dest playbook size
modules batches returns: batches
modules hostname_check options: expected fail renamed timeout
modules hostname_check returns: expected fix kernel matches problems problems.commands
  problems.fix problems.id problems.message problems.severity resolve_seconds
  resolved resolved_by resolves_to static valid
modules node_probe options: checks control control.become_command control.become_password
  control.pipelining control.program control.timeout control.wants control.wrapped_prompt
  fail hostname hostname.expected hostname.renamed hostname.timeout latency
  latency.max_connect_seconds latency.max_rtt_ms latency.reconnect latency.samples
  proxies settings sudo sudo.samples sudo.slow_seconds sudo.timeout thresholds
modules node_probe returns: fix host hostname hostname.expected hostname.fix
  hostname.kernel hostname.matches hostname.problems hostname.problems.commands
  hostname.problems.fix hostname.problems.id hostname.problems.message hostname.problems.severity
  hostname.resolve_seconds hostname.resolved hostname.resolved_by hostname.resolves_to
  hostname.static hostname.valid latency latency.connect_seconds latency.connection
  latency.fix latency.local latency.method latency.problems latency.problems.commands
  latency.problems.fix latency.problems.id latency.problems.message latency.problems.severity
  latency.recommended_timeout latency.rtt_ms latency.rtt_ms.max latency.rtt_ms.median
  latency.rtt_ms.min latency.rtt_ms.p95 latency.samples latency.timeouts
  latency.timeouts.become latency.timeouts.connection latency.timeouts.origin
  not_applicable not_applicable.id not_applicable.reason passed problems
  problems.commands problems.fix problems.id problems.message problems.severity
  python python.path python.version root sshd sshd.max_sessions sshd.max_startups
  sshd.max_startups.full sshd.max_startups.rate sshd.max_startups.start
  sudo sudo.fix sudo.groups sudo.hostname_resolves sudo.in_sudo_group sudo.problems
  sudo.problems.commands sudo.problems.fix sudo.problems.id sudo.problems.message
  sudo.problems.severity sudo.seconds sudo.seconds.median sudo.seconds.min
  sudo.status sudo.user unknown unknown.id unknown.reason
modules quorum options: members zones
modules quorum returns: best even losses majority members not_applicable
  not_applicable.id not_applicable.reason pairs pairs.if_cut_off pairs.if_cut_off=no+side+has+a+majority
  pairs.if_cut_off=the+cut-off+side+has+the+majority pairs.if_cut_off=the+rest+has+the+majority
  pairs.if_lost pairs.if_lost=keeps+quorum pairs.if_lost=loses+quorum pairs.members
  passed problems problems.commands problems.fix problems.id problems.message
  problems.severity problems.severity=block problems.severity=warn unknown
  unknown.id unknown.reason zones zones.if_cut_off zones.if_cut_off=no+side+has+a+majority
  zones.if_cut_off=the+cut-off+side+has+the+majority zones.if_cut_off=the+rest+has+the+majority
  zones.if_lost zones.if_lost=keeps+quorum zones.if_lost=loses+quorum zones.members
  zones.zone
modules ssh_latency options: fail max_connect_seconds max_rtt_ms reconnect
  samples
modules ssh_latency returns: connect_seconds connection fix local method
  problems problems.commands problems.fix problems.id problems.message problems.severity
  recommended_timeout rtt_ms rtt_ms.max rtt_ms.median rtt_ms.min rtt_ms.p95
  samples timeouts timeouts.become timeouts.connection timeouts.origin
modules sudo_check options: control control.become_command control.become_password
  control.pipelining control.timeout control.wrapped_prompt fail samples
  slow_seconds timeout
modules sudo_check returns: fix groups hostname_resolves in_sudo_group problems
  problems.commands problems.fix problems.id problems.message problems.severity
  seconds seconds.median seconds.min status user
playbooks: adopt apply audit batches bundle bundle_serve controller converge
  deploy dynamic_groups init kubeconfig kubespray maintain merge plan preflight
  prepare renew reset restore run_batches snapshot support unpack up upgrade_path
  verify
role bundle main: bundle_dir bundle_kubespray_source bundle_machines
role bundle_serve main: bundle_serve_address bundle_serve_dir bundle_serve_files_port
  bundle_serve_group_vars bundle_serve_registry_port
role controller main: controller_ara controller_dir controller_download_python
  controller_kubespray_source controller_kubespray_version controller_lock_file
  controller_proxy controller_python controller_wheelhouse
role init main: init_api_address init_ara init_control_plane init_dir init_etcd
  init_goes_on init_jump_host init_known_hosts init_kubespray_source init_kubespray_version
  init_naming init_nodes init_overwrite init_port init_profile init_trust_host_keys
  init_user init_workers init_zones
role playbooks adopt: k8n_break_lock k8n_checks k8n_confirm k8n_fetch_kubeconfig
  k8n_ignore_live_settings k8n_lock_dir k8n_own_variables k8n_probe_timeout
  k8n_report_dir k8n_snapshot_dir k8n_snapshot_hosts k8n_snapshot_max_age_hours
  k8n_thresholds k8n_verify_wait_seconds k8n_verify_workload k8n_waivers
  k8n_zone
role playbooks apply: k8n_accept_budgets k8n_accept_dead k8n_accept_workloads
  k8n_batch_runners k8n_batch_size k8n_between k8n_break_lock k8n_checks
  k8n_confirm k8n_fetch_kubeconfig k8n_full_run k8n_ignore_live_settings
  k8n_lock_dir k8n_own_variables k8n_probe_timeout k8n_repair k8n_report_dir
  k8n_reset k8n_rollback k8n_snapshot_after_change k8n_snapshot_dir k8n_snapshot_hosts
  k8n_snapshot_identity k8n_snapshot_max_age_hours k8n_snapshot_recipients
  k8n_snapshot_upload k8n_snapshots_kept k8n_thresholds k8n_verify_wait_seconds
  k8n_verify_workload k8n_waivers k8n_workload_gate k8n_workload_timeout
  k8n_zone
role playbooks audit: k8n_checks k8n_own_variables k8n_playbook k8n_waivers
role playbooks batches: k8n_batch_playbook k8n_batch_size k8n_batches_dir
  k8n_hosts
role playbooks bundle: k8n_bundle k8n_bundle_machines k8n_kubespray_source
role playbooks bundle_serve: k8n_bundle
role playbooks controller: k8n_ara k8n_dir k8n_kubespray_source kubespray_version
role playbooks converge: k8n_accept_budgets k8n_accept_dead k8n_accept_workloads
  k8n_auto_approve k8n_batch_runners k8n_batch_size k8n_between k8n_break_lock
  k8n_checks k8n_confirm k8n_fetch_kubeconfig k8n_full_run k8n_ignore_live_settings
  k8n_lock_dir k8n_own_variables k8n_playbook k8n_probe_timeout k8n_repair
  k8n_report_dir k8n_reset k8n_rollback k8n_snapshot_after_change k8n_snapshot_dir
  k8n_snapshot_hosts k8n_snapshot_identity k8n_snapshot_max_age_hours k8n_snapshot_recipients
  k8n_snapshot_upload k8n_snapshots_kept k8n_thresholds k8n_unprotected
  k8n_verify_wait_seconds k8n_verify_workload k8n_waivers k8n_workload_gate
  k8n_workload_timeout k8n_zone
role playbooks deploy: k8n_accept_budgets k8n_accept_dead k8n_accept_workloads
  k8n_auto_approve k8n_batch_runners k8n_batch_size k8n_between k8n_break_lock
  k8n_checks k8n_confirm k8n_fetch_kubeconfig k8n_full_run k8n_ignore_live_settings
  k8n_lock_dir k8n_own_variables k8n_playbook k8n_probe_timeout k8n_repair
  k8n_report_dir k8n_reset k8n_rollback k8n_snapshot_after_change k8n_snapshot_dir
  k8n_snapshot_hosts k8n_snapshot_identity k8n_snapshot_max_age_hours k8n_snapshot_recipients
  k8n_snapshot_upload k8n_snapshots_kept k8n_thresholds k8n_unprotected
  k8n_verify_wait_seconds k8n_verify_workload k8n_waivers k8n_workload_gate
  k8n_workload_timeout k8n_zone
role playbooks init: allow_even_etcd k8n_api_address k8n_ara k8n_control_plane
  k8n_dir k8n_etcd k8n_jump_host k8n_known_hosts k8n_kubespray_source k8n_naming
  k8n_nodes k8n_port k8n_profile k8n_trust_host_keys k8n_user k8n_workers
  k8n_zones kubespray_version
role playbooks kubeconfig: k8n_kubeconfig_days k8n_kubeconfig_revoke k8n_kubeconfig_role
  k8n_kubeconfig_user
role playbooks kubespray: k8n_accept_workloads k8n_break_lock k8n_checks
  k8n_confirm k8n_full_run k8n_lock_dir k8n_own_variables k8n_playbook k8n_unprotected
  k8n_waivers k8n_workload_gate k8n_workload_timeout
role playbooks maintain: k8n_accept_budgets k8n_accept_dead k8n_accept_workloads
  k8n_break_lock k8n_checks k8n_confirm k8n_lock_dir k8n_maintain_max_unavailable
  k8n_maintain_reboot k8n_maintain_reboot=always k8n_maintain_reboot=if_required
  k8n_maintain_reboot=never k8n_maintain_reboot_timeout k8n_maintain_restart
  k8n_maintain_tasks k8n_maintain_update k8n_own_variables k8n_probe_timeout
  k8n_thresholds k8n_verify_wait_seconds k8n_verify_workload k8n_waivers
  k8n_workload_gate k8n_workload_timeout k8n_zone
role playbooks merge: k8n_batches_dir k8n_between k8n_checks k8n_fetch_kubeconfig
  k8n_hosts k8n_own_variables k8n_playbook k8n_probe_timeout k8n_report_dir
  k8n_snapshot_dir k8n_snapshot_hosts k8n_snapshot_max_age_hours k8n_thresholds
  k8n_verify_wait_seconds k8n_verify_workload k8n_waivers k8n_zone
role playbooks plan: k8n_accept_budgets k8n_accept_dead k8n_checks k8n_confirm
  k8n_full_run k8n_ignore_live_settings k8n_own_variables k8n_probe_timeout
  k8n_repair k8n_snapshot_dir k8n_snapshot_hosts k8n_thresholds k8n_waivers
  k8n_zone
role playbooks preflight: k8n_between k8n_checks k8n_hosts k8n_own_variables
  k8n_probe_timeout k8n_report_dir k8n_thresholds k8n_waivers k8n_zone
role playbooks prepare: k8n_break_lock k8n_confirm k8n_hosts k8n_lock_dir
role playbooks renew: k8n_break_lock k8n_confirm k8n_lock_dir k8n_probe_timeout
  k8n_thresholds k8n_zone
role playbooks reset: k8n_break_lock k8n_checks k8n_confirm k8n_lock_dir
  k8n_own_variables k8n_reset k8n_snapshot_before_reset k8n_snapshot_dir
  k8n_snapshot_hosts k8n_snapshot_identity k8n_snapshot_recipients k8n_snapshot_upload
  k8n_snapshots_kept k8n_waivers
role playbooks restore: k8n_between k8n_break_lock k8n_checks k8n_confirm
  k8n_fetch_kubeconfig k8n_full_run k8n_ignore_live_settings k8n_lock_dir
  k8n_own_variables k8n_probe_timeout k8n_report_dir k8n_restore_cluster
  k8n_restore_data k8n_snapshot k8n_snapshot_after_change k8n_snapshot_dir
  k8n_snapshot_hosts k8n_snapshot_identity k8n_snapshot_max_age_hours k8n_snapshot_recipients
  k8n_snapshot_upload k8n_snapshots_kept k8n_thresholds k8n_verify_wait_seconds
  k8n_verify_workload k8n_waivers k8n_zone
role playbooks run_batches: k8n_batch_runners k8n_batches_dir k8n_between
  k8n_checks k8n_fetch_kubeconfig k8n_hosts k8n_own_variables k8n_playbook
  k8n_probe_timeout k8n_report_dir k8n_snapshot_dir k8n_snapshot_hosts k8n_snapshot_max_age_hours
  k8n_thresholds k8n_verify_wait_seconds k8n_verify_workload k8n_waivers
  k8n_zone
role playbooks snapshot: k8n_snapshot_dir k8n_snapshot_hosts k8n_snapshot_identity
  k8n_snapshot_recipients k8n_snapshot_upload k8n_snapshots_kept
role playbooks support: k8n_report_dir
role playbooks unpack: k8n_dir k8n_snapshot k8n_snapshot_identity
role playbooks up: allow_even_etcd k8n_api_address k8n_ara k8n_checks k8n_control_plane
  k8n_dir k8n_etcd k8n_jump_host k8n_known_hosts k8n_kubespray_source k8n_naming
  k8n_nodes k8n_own_variables k8n_port k8n_profile k8n_trust_host_keys k8n_user
  k8n_waivers k8n_workers k8n_zones kubespray_version
role playbooks upgrade_path: k8n_kubespray_source k8n_upgrade_from kubespray_version
role playbooks verify: k8n_checks k8n_fetch_kubeconfig k8n_own_variables
  k8n_probe_timeout k8n_report_dir k8n_snapshot_dir k8n_snapshot_hosts k8n_snapshot_max_age_hours
  k8n_thresholds k8n_verify_wait_seconds k8n_verify_workload k8n_waivers
  k8n_zone
role prepare main: prepare_cluster_hosts prepare_firewall prepare_firewall=firewalld
  prepare_firewall=none prepare_firewall=ufw prepare_firewall_ports prepare_firewall_sources
  prepare_grant_via prepare_grant_via=none prepare_grant_via=root_login
  prepare_grant_via=su prepare_hostname prepare_hosts_line prepare_passwordless_sudo
  prepare_python prepare_root_password prepare_root_private_key_file prepare_root_user
  prepare_sshd_max_sessions prepare_sshd_max_startups prepare_su_password
  prepare_sudo prepare_time_sync prepare_timeout
thresholds: certificate_days clock_offset_block_seconds clock_offset_seconds
  containerd_free_gib control_plane_cpus etcd_database_percent etcd_free_gib
  etcd_fsync_block_times etcd_fsync_p99_ms free_block_percent inodes_free_percent
  kubelet_free_gib name_server_ms node_cpus releases_free_gib remote_tmp_free_gib
  root_free_gib ssh_connect_seconds ssh_rtt_ms sudo_seconds sudo_timeout_seconds
variables: k8n_accept_budgets k8n_accept_dead k8n_accept_workloads k8n_adopt
  k8n_allow_even_etcd k8n_api_address k8n_apply k8n_apply_result k8n_ara
  k8n_auto_approve k8n_batch k8n_batch_playbook k8n_batch_runners k8n_batch_size
  k8n_batches_dir k8n_between k8n_break_lock k8n_bundle k8n_bundle_machines
  k8n_checks k8n_confirm k8n_control_plane k8n_dir k8n_etcd k8n_etcd_pin
  k8n_fetch_kubeconfig k8n_full_run k8n_hosts k8n_ignore_live_settings k8n_images
  k8n_jump_host k8n_known_hosts k8n_kubeconfig_days k8n_kubeconfig_revoke
  k8n_kubeconfig_role k8n_kubeconfig_user k8n_kubespray_source k8n_lock_dir
  k8n_maintain_max_unavailable k8n_maintain_reboot k8n_maintain_reboot_timeout
  k8n_maintain_restart k8n_maintain_result k8n_maintain_tasks k8n_maintain_update
  k8n_naming k8n_nodes k8n_own_variables k8n_planned k8n_playbook k8n_port
  k8n_probe_timeout k8n_profile k8n_repair k8n_report_dir k8n_reset k8n_restore_cluster
  k8n_restore_data k8n_rollback k8n_snapshot k8n_snapshot_after_change k8n_snapshot_before_reset
  k8n_snapshot_dir k8n_snapshot_hosts k8n_snapshot_identity k8n_snapshot_max_age_hours
  k8n_snapshot_recipients k8n_snapshot_upload k8n_snapshots_kept k8n_step_settings
  k8n_thresholds k8n_trust_host_keys k8n_unprotected k8n_up_result k8n_upgrade_from
  k8n_user k8n_verify_after_deploy k8n_verify_after_step k8n_verify_wait_seconds
  k8n_verify_workload k8n_waivers k8n_workers k8n_workload_gate k8n_workload_timeout
  k8n_zone k8n_zones

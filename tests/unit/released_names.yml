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
checks: access_ip_ping ansible_core_version api_endpoint_misconfigured api_endpoint_unreachable
  api_server_not_ready api_server_silent api_servers_differ api_service_unavailable
  apparmor_missing apt_locked apt_unusable architecture_unsupported become_failed
  become_password_not_given between_failed boolean_as_text callback_missing
  certificate_expires cgroup_controller_missing cgroup_v1 cgroups check_crashed
  check_timed_out checksum_missing cilium_kernel cilium_wireguard_kernel
  clock_off clock_offset cloud_init_overwrites cloud_provider cluster_dns_down
  cluster_dns_silent cluster_member_moved cluster_needs_recovery cluster_setting_changed
  cluster_unreadable collection_missing collection_version component_misconfigured
  config_key_deprecated config_key_removed config_key_unknown config_named_missing
  config_not_read config_overridden config_section_unknown config_world_writable
  configuration_not_loaded container_engine_not_running container_engine_replaced
  containerd_version control_path_long control_persist_off control_plane_component_missing
  control_plane_component_unhealthy control_plane_left control_plane_memory
  control_plane_missing controller_memory_low controller_unknown cpu_low
  daemonset_incomplete dashboard_rbac default_route_missing disk_space_low
  disruption_never_allowed dns_forwarding_broken dns_misconfigured dns_policy_refuses
  dns_upstream_unreachable download_localhost download_unreachable download_url_invalid
  etcd_alarm etcd_clusters_differ etcd_database_large etcd_disk_slow etcd_member_foreign
  etcd_member_missing etcd_member_unhealthy etcd_members etcd_no_leader
  etcd_not_pinned etcd_raft_terms_differ etcd_rtt_high etcd_unreadable even_etcd
  external_ca_renewal external_cloud_provider fact_cache fact_cache_public
  facts_not_injected firewall_active flannel_wireguard_kernel forks_high
  forks_low gvisor_engine host_changed host_in_no_group host_key_checking_off
  host_key_duplicate host_not_ready host_to_pod_blocked hostname hostname_duplicate
  hostname_fqdn_differs hostname_invalid hostname_mismatch hostname_not_in_hosts
  image_reference_invalid image_registry_silent inodes_low interface_missing
  ip_duplicate ip_not_local ip_not_on_interface ip_not_set ip_wrong_family
  kata_engine kernel_forwarding_off kernel_module_missing kernel_old kernel_option_missing
  known_hosts_discarded kube_pods_subnet_ipv6_range kube_pods_subnet_range
  kube_service_addresses_ipv6_range kube_service_addresses_range kube_version
  kube_version_known kube_version_unknown kubeadm_init_unfinished kubeadm_join_unfinished
  kubeadm_program_missing kubelet_not_running kubelet_refused kubelet_resolv_conf_missing
  kubelet_unreachable kubelet_without_api_server kubernetes_version_differs
  kubespray_changed kubespray_missing kubespray_unreadable library_missing
  library_version limit_without_fact_cache locale_missing localhost_in_inventory
  login_tmp_not_writable mac_duplicate machine_id_duplicate memory_low mirror_file_wrong
  mirror_image_missing mount_noexec mount_read_only mtu_path name_server_missing
  name_server_silent name_server_slow network_misconfigured network_on_two_interfaces
  network_plugin_unfinished nftables_kernel no_control_plane no_etcd node_address_conflict
  node_cordoned node_foreign node_memory node_missing node_name_duplicate
  node_not_in_flannel node_not_ready node_not_tested node_port_unreachable
  node_pressure node_role_wrong node_tainted node_uninitialized open_files_low
  options os os_release_unlisted os_unsupported packages_broken pod_addresses
  pod_dns_failed pod_egress_failed pod_mtu_wrong pod_network_broken pod_network_overlap
  pod_network_small pod_not_started pod_range_differs pod_service_overlap
  pod_to_api_blocked port_blocked port_taken prerequisite_missing probe_failed
  product_uuid_duplicate proxy_invalid python_missing python_version referenced_file_missing
  registry_invalid registry_plain_http registry_unreachable remains_of_cluster
  removed_variables selinux_enforcing service_network_overlap service_network_small
  service_not_enabled service_unreachable setting_invalid snapshot_cannot_rebuild
  snapshot_missing snapshot_outdated snapshot_single_copy ssh_common_args_lost
  ssh_high_rtt ssh_slow_connect ssh_timeout_short sshd_max_sessions sshd_max_startups
  state_unreadable string_booleans sudo_missing sudo_not_permitted sudo_password_required
  sudo_password_wrong sudo_prompt_unknown sudo_requires_tty sudo_slow sudo_timed_out
  swap_on sysctl_key_unknown sysctl_not_loaded sysctl_overridden system_image_not_pulled
  system_object_missing system_pod_not_placed system_pod_not_running systemd
  systemd_missing task_timeout_short time_not_synchronised timeout_short
  unreachable upgrade_unfinished variable_unread version_skew webhook_silent
  workload_not_created workload_not_tested zone_loss
inventory ip_list options: allow_even_etcd bastion control_plane dedicated_control_plane_from
  dedicated_etcd_from etcd etcd_placement etcd_placement=first etcd_placement=near_control_plane
  etcd_placement=spread exclude layout layout=auto layout=stacked local_connection
  local_connection=auto local_connection=never naming nodes nodes@K8N_NODES
  nodes_file plugin plugin=k8n.cluster.ip_list role_names vars workers zones
lookup cluster_run options: _terms
lookup cluster_run returns: _raw
lookup cluster_steps options: _terms
lookup cluster_steps returns: _raw
lookup kubespray_groups options: ''
lookup kubespray_groups returns: _raw
lookup kubespray_playbook options: _terms
lookup kubespray_playbook returns: _raw
lookup kubespray_ssh_args options: _terms
lookup kubespray_ssh_args returns: _raw
modules admin_kubeconfig options: address host slurped
modules admin_kubeconfig returns: path
modules api_endpoint options: bin_dir first kube_config_dir timeout
modules api_endpoint returns: moved
modules argument_guard options: bin_dir trials
modules argument_guard returns: rejected
modules batch_answers options: dest results started
modules batch_answers returns: path
modules batch_reports options: src
modules batch_reports returns: asked_since commands left_out missing old
  playbook probes started states workload
modules batch_runs options: runners src
modules batch_runs returns: without_report
modules batches options: dest playbook size
modules batches returns: batches
modules between_check options: batch probes settings
modules between_check returns: cluster cluster.passed cluster.problems cluster.problems.commands
  cluster.problems.fix cluster.problems.id cluster.problems.message cluster.problems.severity
  cluster.problems.severity=block cluster.problems.severity=warn cluster.skipped
  cluster.skipped.id cluster.skipped.reason cluster.unknown cluster.unknown.id
  cluster.unknown.reason hosts
modules bundle options: machines path validate_only
modules bundle returns: manifest manifest.files manifest.images manifest.kube_version
  manifest.machines manifest.not_included manifest.packages manifest.variables
  manifest.wheels
modules certificate_renewal options: bin_dir days kube_cert_dir kube_config_dir
  timeout
modules certificate_renewal returns: renewed
modules change_guard options: states
modules change_guard returns: confirmed
modules closing_snapshot options: force operation operation=apply operation=deploy
  operation=restore probes rotate
modules closing_snapshot returns: taken
modules cluster_apply options: path
modules cluster_apply returns: rc steps took_snapshot
modules cluster_check options: backups checks host_checks left_out probes
  started thresholds workload
modules cluster_check returns: api_server cluster cluster.passed cluster.problems
  cluster.skipped cluster.unknown diagnosis etcd_names hosts hosts.passed
  hosts.problems hosts.skipped hosts.unknown nodes nodes.address nodes.name
  nodes.roles nodes.status nodes.version objects to_read workload workload.failed_probes
  workload.status workload.status=failed workload.status=incomplete workload.status=not_run
  workload.status=passed workload.text
modules cluster_directory options: again files folders goes_on hosts known_hosts
  kubespray overwrite path unknown_hosts
modules cluster_directory returns: backups files kubespray_version path
  removed_variables removed_variables.gone_in removed_variables.guesses
  removed_variables.name removed_variables.set_in
modules cluster_inputs options: allow_even_etcd ara control_plane etcd goes_on
  jump_host known_hosts kubespray_source kubespray_version naming nodes
  overwrite path port sample user zones
modules cluster_inputs returns: ara_callback_plugins hosts known_hosts kubespray_path
  nodes options path settings settings.control_persist settings.cores settings.forks
  settings.memory_mb settings.timeout targets targets.address targets.jump
  targets.local targets.name targets.port
modules cluster_lock options: required state state=claimed state=idle state=locked
  state=released
modules cluster_lock returns: hosts resumes
modules cluster_maintain options: report_to validate_only
modules cluster_maintain returns: hosts
modules cluster_names options: ''
modules cluster_names returns: lines
modules cluster_plan options: apis apply checks converge differences expected
  forecast host_checks left_out observed probes runtimes settings started
  states thresholds
modules cluster_plan returns: go outcome outcome=changes outcome=drifted
  outcome=no_changes outcome=refused outcome=unhealthy path refused settings
  steps
modules cluster_probe options: bin_dir container_manager containerd_cfg_dir
  control_plane etcd etcd_cert_dir kube_cert_dir kube_config_dir name node
  sysctl_file timeout wait
modules cluster_probe returns: certificates certificates.count certificates.first
  certificates.unreadable clock config_maps control_plane control_plane.api_server_seconds
  control_plane.api_services control_plane.components control_plane.readyz
  dns dns.answers dns.name etcd etcd.configured etcd.empty etcd.errors etcd.health
  etcd.health.error etcd.health.url etcd.members etcd.members.id etcd.members.learner
  etcd.members.name etcd.members.started etcd.members.urls etcd.name etcd.quota_bytes
  etcd.service etcd.status etcd.status.cluster etcd.status.errors etcd.status.leader
  etcd.status.member etcd.status.size_bytes etcd.status.term etcd.status.used_bytes
  etcd.status.version etcd.urls etcd.v2_keys failures installed kubelet
  kubelet.engine kubelet.health kubelet.login kubelet.ranges kubelet.said
  kubelet.service kubernetes kubernetes.budgets kubernetes.daemonsets kubernetes.dns_policies
  kubernetes.dns_replicas kubernetes.errors kubernetes.last_words kubernetes.missing
  kubernetes.nodes kubernetes.nodes.addresses kubernetes.nodes.cordoned
  kubernetes.nodes.cordoned_since kubernetes.nodes.in_flannel kubernetes.nodes.name
  kubernetes.nodes.pod_ranges kubernetes.nodes.pressure kubernetes.nodes.ready
  kubernetes.nodes.ready=False kubernetes.nodes.ready=True kubernetes.nodes.ready=Unknown
  kubernetes.nodes.roles kubernetes.nodes.taints kubernetes.nodes.version
  kubernetes.nodes.why kubernetes.pods kubernetes.pods.count kubernetes.pods.dns
  kubernetes.pods.more kubernetes.pods.not_well kubernetes.version kubernetes.webhooks
  not_enabled not_loaded objects pause_image registries registries.registry
  registries.servers settings stored_versions sysctl sysctl.count sysctl.differ
  sysctl.path
modules cluster_record options: adopt etcd_names expected installed nodes
  observed settings
modules cluster_record returns: path
modules cluster_reset returns: confirmed snapshot
modules cluster_restore options: probes settings snapshot
modules cluster_restore returns: rebuild
modules cluster_site options: path
modules cluster_site returns: path rc
modules cluster_summary options: host kubeconfig nodes nodes.address nodes.name
  nodes.roles nodes.status nodes.version workload
modules cluster_summary returns: text
modules cluster_up options: download_python kubespray_version nodes path
  python
modules cluster_up returns: command controller download_python new nodes
  path
modules controller_check options: probes
modules controller_check returns: ansible_core config config.file config.overridden
  config.overridden.key config.overridden.section config.overridden.variable
  config.places config.places.path config.places.source config.places.state
  config.places.state=in_effect config.places.state=later config.places.state=missing
  config.places.state=unreadable config.places.state=world_writable config.why
  kubespray kubespray.ansible_core_window kubespray.path kubespray.version
  machine machine.cores machine.memory_available_mb machine.memory_mb machine.open_files
  not_applicable not_applicable.id not_applicable.reason passed problems
  problems.commands problems.fix problems.id problems.message problems.severity
  problems.severity=block problems.severity=warn python python.path python.version
  settings settings.callbacks_enabled settings.control_persist settings.fact_caching
  settings.forks settings.host_key_checking unknown unknown.id unknown.reason
modules controller_folders options: directory made release state state=absent
  state=present
modules controller_folders returns: made removed
modules controller_plan options: ara directory download_python lock_file
  proxy python source version wheelhouse
modules controller_plan returns: digest directory download_python first_missing
  half_made lock_file obsolete origin origin.identity origin.kind origin.place
  origin.version own_collection python ready release repository requirements
  wheelhouse
modules controller_python options: directory download lock_file path proxy
  python wheelhouse
modules controller_python returns: ansible_core_window kubespray_version
  python python_version
modules controller_verify options: activate ara path
modules controller_verify returns: ansible_core kubespray python
modules deployed_check options: planned probes recorded settings
modules deployed_check returns: cluster cluster.passed cluster.problems
  cluster.problems.commands cluster.problems.fix cluster.problems.id cluster.problems.message
  cluster.problems.severity cluster.problems.severity=block cluster.problems.severity=warn
  cluster.skipped cluster.skipped.id cluster.skipped.reason cluster.unknown
  cluster.unknown.id cluster.unknown.reason diagnosis hosts upgrade
modules deprecated_apis options: bin_dir kube_config_dir
modules deprecated_apis returns: requested
modules download_probe options: expected fetch sources
modules download_probe returns: cached_images complete reason
modules drain_forecast options: bin_dir kube_config_dir nodes pod_selectors
  timeout
modules drain_forecast returns: errors nodes
modules etcd_recovery options: archive bin_dir component component=etcd
  component=kube-apiserver fingerprints kube_cert_dir kube_config_dir peers
  read_revision required_bytes state state=checked state=empty state=followed
  state=joined state=left state=pruned state=readdressed state=readmitted
  state=restored state=stopped taken timeout
modules etcd_recovery returns: peer_url revision
modules etcd_removal options: bin_dir member timeout
modules etcd_servers options: bin_dir first kube_config_dir timeout
modules etcd_signing_files options: ''
modules etcd_signing_files returns: files
modules etcd_snapshot options: bin_dir certificates cluster kube_cert_dir
  kube_config_dir path timeout
modules etcd_snapshot returns: bytes key_count
modules fail_with_fix options: commands host msg purpose
modules fail_with_fix returns: msg
modules firewall_rules options: public_ports settings sources
modules firewall_rules returns: ipip pod_subnets ports
modules first_login options: path
modules first_login returns: checked
modules host_drift options: adopt checked installed probes
modules host_drift returns: cluster hosts
modules host_firewall options: confirm enable ipip name name=firewalld name=ufw
  pod_subnets ports public_ports rollback_after sources ssh_ports
modules host_firewall returns: after before connection enabled unconfirmed
modules host_keys options: goes_on hosts hosts.address hosts.jump hosts.local
  hosts.name hosts.port path source trust
modules host_keys returns: added added.fingerprint added.host added.key
  content unknown
modules hostname_check options: expected fail renamed timeout
modules hostname_check returns: expected fix kernel matches problems problems.commands
  problems.fix problems.id problems.message problems.severity resolve_seconds
  resolved resolved_by resolves_to static valid
modules identity_guard options: others probes
modules identity_guard returns: established
modules inventory_check options: all_hosts control_plane read_only
modules inventory_check returns: directory
modules key_files options: files path patterns
modules key_files returns: files
modules kubeadm_health_check options: bin_dir kube_config_dir
modules kubeadm_health_check returns: late
modules kubeadm_state options: bin_dir kube_cert_dir kube_config_dir
modules kubeadm_state returns: api_server api_server.encrypted api_server.flags
  api_server.key_names api_server.providers ca control_plane control_plane.cluster_name
  control_plane.etcd control_plane.pods control_plane.runtime control_plane.services
  control_plane.version initialized joined joining networks ran storage
  timeouts unused_etcd_peers versions without_network
modules kubelet_login options: kubeconfig
modules kubelet_login returns: ended node
modules kubespray_assertions options: before measured playbook
modules kubespray_assertions returns: gates gates.alias gates.failures gates.failures.expression
  gates.failures.hosts gates.failures.message gates.failures.values gates.failures.variables
  gates.file gates.fix gates.fixed gates.id gates.line gates.meaning gates.not_run
  gates.once gates.passes gates.state gates.state=fails gates.state=not_run
  gates.state=passes gates.state=unknown gates.task gates.unknown gates.unknown.hosts
  gates.unknown.reason gates.waivable kubespray_version requests
modules kubespray_check options: read_only
modules kubespray_check returns: ansible_core_window kubespray_path kubespray_version
modules kubespray_commands options: requests requests.argv requests.kind
  requests.kind=command requests.kind=stat requests.path timeout
modules kubespray_commands returns: results results.request results.result
modules kubespray_decision options: audit even_etcd_allowed told
modules kubespray_decision returns: accepted accepted.check accepted.reason
  accepted.source accepted.until blocking ignore_assert_errors
modules kubespray_settings options: ''
modules kubespray_settings returns: api_endpoint api_endpoint.address api_endpoint.first_host
  api_endpoint.host api_endpoint.load_balancer api_endpoint.port api_endpoint.virtual_ip
  architectures cgroup cgroup.fail_v1 cluster_name container_manager containerd_selinux
  directories directories.bin directories.config directories.containerd
  directories.etcd directories.etcd_ssl directories.kubelet directories.releases
  dns dns.disables_stub dns.keeps_host_servers dns.manages_host dns.mode
  dns.nameservers dns.resolv_conf dns.resolv_conf_by_os dns.upstream dns.zone_servers
  downloads downloads.charts downloads.delegate downloads.files_repo downloads.image_tool
  downloads.images downloads.images.digest downloads.images.name downloads.images.optional
  downloads.images.what downloads.localhost downloads.offline downloads.once
  downloads.package_proxy downloads.registries downloads.registries.configured
  downloads.registries.endpoints downloads.registries.endpoints.url downloads.registries.endpoints.verify
  downloads.registries.host downloads.registries.mirrors downloads.registries.on
  downloads.registries.optional_on downloads.registries.runtime downloads.registries.what
  downloads.registry_host downloads.urls downloads.urls.checksum downloads.urls.credentials
  downloads.urls.machines downloads.urls.on downloads.urls.url downloads.urls.variable
  downloads.urls.what downloads.validate_certs etcd etcd.deployment etcd.election_ms
  etcd.heartbeat_ms etcd.version kernel kernel.builtin_ok kernel.minimum
  kernel.modules kernel.modules.name kernel.modules.required kernel.modules.why
  kernel.sysctl kernel.sysctl.file kernel.sysctl.ignore_unknown kernel.sysctl.settings
  kube_version kubeadm kubeadm.cert_dir kubeadm.ignored kubeadm.refuses_v1
  kubespray kubespray.path kubespray.version memory memory.control_plane_mb
  memory.node_mb network network.calico_pools network.dns network.encapsulation
  network.encapsulation=geneve network.encapsulation=ipip network.encapsulation=vxlan
  network.encapsulation=wireguard network.ipv4 network.ipv6 network.kube_proxy
  network.mtu network.node_prefixes network.plugin network.pods network.proxy_mode
  network.services no_proxy not_applicable not_applicable.id not_applicable.reason
  ntp os os.amazon_linux_extras os.any os.distributions os.releases passed
  ports ports.address ports.from ports.not_on ports.on ports.port ports.process
  ports.protocol ports.protocol=tcp ports.protocol=udp ports.why prerequisites
  prerequisites.kind prerequisites.on prerequisites.value prerequisites.variable
  problems problems.commands problems.fix problems.id problems.message problems.severity
  problems.severity=block problems.severity=warn selinux_state swap swap.fail
  unknown unknown.id unknown.reason
modules maintenance_probe options: ''
modules maintenance_probe returns: boot boot_id package_manager pid_namespace
  reboot_required unheld
modules mirror_check options: before probes proxies settings wants
modules mirror_check returns: asked cluster hosts
modules namespace_guard options: bin_dir kube_config_dir
modules namespace_guard returns: namespace
modules node_drain options: accept attempts attempts.delay attempts.disable_eviction
  attempts.grace_period attempts.retries attempts.timeout bin_dir kube_config_dir
  leader_wait node nodes pod_selector progress state state=drained state=recorded
  state=recovered state=uncordoned wait
modules node_drain returns: node waiting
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
modules peer_probe options: fail neighbours probes settings thresholds timeout
modules peer_probe returns: clock clock.error_s clock.offset_s cluster hosts
  hosts.passed hosts.problems hosts.skipped hosts.unknown ports ports.blocked
  ports.open ports.pairs ports.tried rtt_ms sample sample.hubs sample.neighbours
  sample.pairs sample.possible_pairs sample.workers
modules preflight_report options: before between checks controller dest
  diagnosis evidence fixed_by_prepare host_checks mended probes quorum report
  report=preflight report=verify settings started thresholds
modules preflight_report returns: blocking files files.html files.json files.junit
  problems problems.commands problems.fix problems.host problems.id problems.message
  problems.severity problems.severity=block problems.severity=prepare problems.severity=warn
  ready
modules preflight_settings options: all_hosts hosts
modules preflight_settings returns: etcd_members levels run run.batch run.between
  run.fetch_kubeconfig run.levels run.probe_timeout run.report_dir run.thresholds
  run.verify_wait_seconds run.verify_workload started thresholds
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
modules restore_probe options: bin_dir etcd_cert_dir etcd_data_dir kube_cert_dir
  kube_config_dir read_data
modules restore_probe returns: api_stopped ca_keys control_plane data_version
  encrypted_sample encryption_keys etcd etcd_damaged etcd_data etcd_leader
  etcd_version fingerprints free_bytes initialized joined key_files kubeadm_ran
  kubelet_version missing_files network recovering service_account_key
modules roll_settings options: upgraded
modules roll_settings returns: gate hook nodes
modules runtime_guard options: container_manager inspect_only kube_config_dir
  only_if runc_package_name
modules runtime_guard returns: drains inspection others
modules settings_activate options: bin_dir containerd_cfg_dir follow_ups
  kube_config_dir restart restart=components restart=daemon_sets
modules settings_activate returns: stale
modules settings_expected options: settings stage stage=adopt stage=plan
  stage=record
modules settings_expected returns: files hosts settings
modules settings_probe options: addons bin_dir containerd_cfg_dir expected
  kube_config_dir
modules settings_probe returns: addons calico files states
modules snapshot_store options: hosts name state state=copied state=opened
  state=prepared state=stored upload
modules snapshot_store returns: bytes ca_keys cluster cluster_id database_bytes
  deleted encryption_keys etcd_certificates files fingerprints hosts missing
  name path sha256 source staging
modules snapshot_unpack options: path snapshot
modules snapshot_unpack returns: path
modules ssh_latency options: fail max_connect_seconds max_rtt_ms reconnect
  samples
modules ssh_latency returns: connect_seconds connection fix local method
  problems problems.commands problems.fix problems.id problems.message problems.severity
  recommended_timeout rtt_ms rtt_ms.max rtt_ms.median rtt_ms.min rtt_ms.p95
  samples timeouts timeouts.become timeouts.connection timeouts.origin
modules stored_arguments options: ''
modules stored_arguments returns: dropped
modules sudo_check options: control control.become_command control.become_password
  control.pipelining control.timeout control.wrapped_prompt fail samples
  slow_seconds timeout
modules sudo_check returns: fix groups hostname_resolves in_sudo_group problems
  problems.commands problems.fix problems.id problems.message problems.severity
  seconds seconds.median seconds.min status user
modules through_proxy options: args module proxy
modules through_proxy returns: msg
modules upgrade_path options: made_by proxy source version
modules upgrade_path returns: releases
modules workload_agent options: bin_dir kube_config_dir request step step=create
  step=delete step=listen step=probe
modules workload_agent returns: error found
modules workload_test options: enabled listener plan probes reference step
  step=create step=delete step=listen step=plan step=probe step=reference
  wait workload
modules workload_test returns: api_host probes reason reference state timeout
playbooks: activate adopt api_endpoint apply audit batches bundle bundle_serve
  check_kubespray controller converge deploy dynamic_groups etcd_leave etcd_rejoin
  etcd_restore etcd_servers etcd_v2_off init kubespray lock login maintain
  maintain_hosts merge plan preflight preflight_before_prepare preflight_with_facts
  prepare reach reconfigure renew reset restore restore_hosts run_batches
  snapshot support uncordon unlock unpack up upgrade_path verify
role bundle main: bundle_dir bundle_kubespray_source bundle_machines
role bundle_serve main: bundle_serve_address bundle_serve_dir bundle_serve_files_port
  bundle_serve_group_vars bundle_serve_registry_port
role controller main: controller_ara controller_dir controller_download_python
  controller_kubespray_source controller_kubespray_version controller_lock_file
  controller_proxy controller_python controller_wheelhouse
role init main: init_ara init_control_plane init_dir init_etcd init_goes_on
  init_jump_host init_known_hosts init_kubespray_source init_kubespray_version
  init_naming init_nodes init_overwrite init_port init_trust_host_keys init_user
  init_zones
role playbooks adopt: k8n_checks k8n_fetch_kubeconfig k8n_ignore_live_settings
  k8n_own_variables k8n_probe_timeout k8n_report_dir k8n_snapshot_dir k8n_snapshot_hosts
  k8n_snapshot_max_age_hours k8n_thresholds k8n_verify_wait_seconds k8n_verify_workload
  k8n_waivers k8n_zone
role playbooks apply: k8n_accept_budgets k8n_accept_dead k8n_accept_workloads
  k8n_batch_runners k8n_batch_size k8n_between k8n_break_lock k8n_checks
  k8n_confirm k8n_fetch_kubeconfig k8n_full_run k8n_ignore_live_settings
  k8n_lock_dir k8n_own_variables k8n_probe_timeout k8n_repair k8n_report_dir
  k8n_reset k8n_rollback k8n_snapshot_after_change k8n_snapshot_dir k8n_snapshot_hosts
  k8n_snapshot_identity k8n_snapshot_max_age_hours k8n_snapshot_recipients
  k8n_snapshots_kept k8n_thresholds k8n_verify_wait_seconds k8n_verify_workload
  k8n_waivers k8n_workload_gate k8n_workload_timeout k8n_zone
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
  k8n_snapshots_kept k8n_thresholds k8n_verify_wait_seconds k8n_verify_workload
  k8n_waivers k8n_workload_gate k8n_workload_timeout k8n_zone
role playbooks deploy: k8n_accept_workloads k8n_between k8n_break_lock k8n_checks
  k8n_confirm k8n_fetch_kubeconfig k8n_full_run k8n_ignore_live_settings
  k8n_lock_dir k8n_own_variables k8n_playbook k8n_probe_timeout k8n_report_dir
  k8n_snapshot_after_change k8n_snapshot_dir k8n_snapshot_hosts k8n_snapshot_max_age_hours
  k8n_snapshot_recipients k8n_snapshots_kept k8n_thresholds k8n_verify_wait_seconds
  k8n_verify_workload k8n_waivers k8n_workload_gate k8n_workload_timeout
  k8n_zone
role playbooks init: allow_even_etcd k8n_ara k8n_control_plane k8n_dir k8n_etcd
  k8n_jump_host k8n_known_hosts k8n_kubespray_source k8n_naming k8n_nodes
  k8n_port k8n_trust_host_keys k8n_user k8n_zones kubespray_version
role playbooks kubespray: k8n_accept_workloads k8n_checks k8n_confirm k8n_full_run
  k8n_own_variables k8n_playbook k8n_waivers k8n_workload_gate k8n_workload_timeout
role playbooks maintain: k8n_accept_budgets k8n_accept_dead k8n_accept_workloads
  k8n_break_lock k8n_checks k8n_lock_dir k8n_maintain_max_unavailable k8n_maintain_reboot
  k8n_maintain_reboot=always k8n_maintain_reboot=if_required k8n_maintain_reboot=never
  k8n_maintain_reboot_timeout k8n_maintain_restart k8n_maintain_tasks k8n_maintain_update
  k8n_own_variables k8n_probe_timeout k8n_thresholds k8n_verify_wait_seconds
  k8n_verify_workload k8n_waivers k8n_workload_gate k8n_workload_timeout
  k8n_zone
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
role playbooks prepare: k8n_hosts
role playbooks renew: k8n_break_lock k8n_lock_dir k8n_probe_timeout k8n_thresholds
  k8n_zone
role playbooks reset: k8n_break_lock k8n_checks k8n_lock_dir k8n_own_variables
  k8n_reset k8n_snapshot_dir k8n_snapshot_hosts k8n_snapshot_recipients
  k8n_snapshots_kept k8n_waivers
role playbooks restore: k8n_between k8n_break_lock k8n_checks k8n_confirm
  k8n_fetch_kubeconfig k8n_full_run k8n_ignore_live_settings k8n_lock_dir
  k8n_own_variables k8n_probe_timeout k8n_report_dir k8n_restore_cluster
  k8n_restore_data k8n_snapshot k8n_snapshot_after_change k8n_snapshot_dir
  k8n_snapshot_hosts k8n_snapshot_identity k8n_snapshot_max_age_hours k8n_snapshot_recipients
  k8n_snapshots_kept k8n_thresholds k8n_verify_wait_seconds k8n_verify_workload
  k8n_waivers k8n_zone
role playbooks run_batches: k8n_batch_runners k8n_batches_dir k8n_between
  k8n_checks k8n_fetch_kubeconfig k8n_hosts k8n_own_variables k8n_playbook
  k8n_probe_timeout k8n_report_dir k8n_snapshot_dir k8n_snapshot_hosts k8n_snapshot_max_age_hours
  k8n_thresholds k8n_verify_wait_seconds k8n_verify_workload k8n_waivers
  k8n_zone
role playbooks snapshot: k8n_snapshot_dir k8n_snapshot_hosts k8n_snapshot_recipients
  k8n_snapshots_kept
role playbooks support: k8n_report_dir
role playbooks unpack: k8n_dir k8n_snapshot k8n_snapshot_identity
role playbooks up: allow_even_etcd k8n_accept_workloads k8n_ara k8n_between
  k8n_break_lock k8n_checks k8n_confirm k8n_control_plane k8n_dir k8n_etcd
  k8n_fetch_kubeconfig k8n_full_run k8n_ignore_live_settings k8n_jump_host
  k8n_known_hosts k8n_kubespray_source k8n_lock_dir k8n_naming k8n_nodes
  k8n_own_variables k8n_playbook k8n_port k8n_probe_timeout k8n_report_dir
  k8n_snapshot_after_change k8n_snapshot_dir k8n_snapshot_hosts k8n_snapshot_max_age_hours
  k8n_snapshot_recipients k8n_snapshots_kept k8n_thresholds k8n_trust_host_keys
  k8n_user k8n_verify_wait_seconds k8n_verify_workload k8n_waivers k8n_workload_gate
  k8n_workload_timeout k8n_zone k8n_zones kubespray_version
role playbooks upgrade_path: k8n_kubespray_source k8n_upgrade_from kubespray_version
role playbooks verify: k8n_checks k8n_fetch_kubeconfig k8n_own_variables
  k8n_probe_timeout k8n_report_dir k8n_snapshot_dir k8n_snapshot_hosts k8n_snapshot_max_age_hours
  k8n_thresholds k8n_verify_wait_seconds k8n_verify_workload k8n_waivers
  k8n_zone
role prepare main: prepare_allow_unsupported_os prepare_cluster_hosts prepare_firewall
  prepare_firewall=firewalld prepare_firewall=none prepare_firewall=ufw
  prepare_firewall_ports prepare_firewall_sources prepare_grant_via prepare_grant_via=none
  prepare_grant_via=root_login prepare_grant_via=su prepare_hostname prepare_hosts_line
  prepare_passwordless_sudo prepare_python prepare_root_password prepare_root_private_key_file
  prepare_root_user prepare_sshd_max_sessions prepare_sshd_max_startups
  prepare_su_password prepare_sudo prepare_time_sync prepare_timeout
thresholds: certificate_days clock_offset_block_seconds clock_offset_seconds
  containerd_free_gib control_plane_cpus etcd_database_percent etcd_free_gib
  etcd_fsync_block_times etcd_fsync_p99_ms free_block_percent inodes_free_percent
  kubelet_free_gib name_server_ms node_cpus releases_free_gib remote_tmp_free_gib
  root_free_gib ssh_connect_seconds ssh_rtt_ms sudo_seconds sudo_timeout_seconds
variables: k8n_accept_budgets k8n_accept_dead k8n_accept_workloads k8n_adopt
  k8n_allow_even_etcd k8n_apply k8n_apply_result k8n_ara k8n_auto_approve
  k8n_batch k8n_batch_playbook k8n_batch_runners k8n_batch_size k8n_batches_dir
  k8n_between k8n_break_lock k8n_bundle k8n_bundle_machines k8n_checks k8n_confirm
  k8n_control_plane k8n_dir k8n_etcd k8n_etcd_pin k8n_fetch_kubeconfig k8n_full_run
  k8n_hosts k8n_ignore_live_settings k8n_images k8n_jump_host k8n_known_hosts
  k8n_kubespray_source k8n_leave k8n_lock_dir k8n_maintain_max_unavailable
  k8n_maintain_reboot k8n_maintain_reboot_timeout k8n_maintain_restart k8n_maintain_result
  k8n_maintain_tasks k8n_maintain_update k8n_naming k8n_nodes k8n_own_variables
  k8n_planned k8n_playbook k8n_port k8n_probe_timeout k8n_rebuild k8n_rejoin
  k8n_repair k8n_report_dir k8n_reset k8n_restore k8n_restore_cluster k8n_restore_data
  k8n_rollback k8n_snapshot k8n_snapshot_after_change k8n_snapshot_dir k8n_snapshot_hosts
  k8n_snapshot_identity k8n_snapshot_max_age_hours k8n_snapshot_recipients
  k8n_snapshots_kept k8n_step_settings k8n_thresholds k8n_trust_host_keys
  k8n_up_result k8n_upgrade_from k8n_user k8n_verify_after_deploy k8n_verify_after_step
  k8n_verify_wait_seconds k8n_verify_workload k8n_waivers k8n_workload_gate
  k8n_workload_timeout k8n_zone k8n_zones

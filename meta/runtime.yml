---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
requires_ansible: ">=2.17.3"
action_groups:
  checks:
    - hostname_check
    - node_probe
    - ssh_latency
    - sudo_check
plugin_routing:
  lookup:
    cluster_run:
      deprecation:
        removal_version: 1.0.0
        warning_text: Use the module k8n.cluster.cluster_site.
    cluster_steps:
      deprecation:
        removal_version: 1.0.0
        warning_text: Use the module k8n.cluster.cluster_apply.
  # The released names of the building blocks. Without its action's redirect, a module would run unfiltered.
  modules:
    admin_kubeconfig:
      redirect: k8n.cluster.__internal.verify.admin_kubeconfig
    api_endpoint:
      redirect: k8n.cluster.__internal.changes.api_endpoint
    argument_guard:
      redirect: k8n.cluster.__internal.guards.argument_guard
    batch_answers:
      redirect: k8n.cluster.__internal.batches.batch_answers
    batch_reports:
      redirect: k8n.cluster.__internal.batches.batch_reports
    batch_runs:
      redirect: k8n.cluster.__internal.batches.batch_runs
    batches:
      redirect: k8n.cluster.__internal.batches.batches
    between_check:
      redirect: k8n.cluster.__internal.preflight.between_check
    bundle:
      redirect: k8n.cluster.__internal.kubespray.bundle
    certificate_renewal:
      redirect: k8n.cluster.__internal.maintenance.certificate_renewal
    change_guard:
      redirect: k8n.cluster.__internal.guards.change_guard
    closing_snapshot:
      redirect: k8n.cluster.__internal.backup.closing_snapshot
    cluster_apply:
      redirect: k8n.cluster.__internal.changes.cluster_apply
    cluster_check:
      redirect: k8n.cluster.__internal.verify.cluster_check
    cluster_directory:
      redirect: k8n.cluster.__internal.setup.cluster_directory
    cluster_inputs:
      redirect: k8n.cluster.__internal.setup.cluster_inputs
    cluster_lock:
      redirect: k8n.cluster.__internal.guards.cluster_lock
    cluster_maintain:
      redirect: k8n.cluster.__internal.maintenance.cluster_maintain
    cluster_names:
      redirect: k8n.cluster.__internal.prepare.cluster_names
    cluster_plan:
      redirect: k8n.cluster.__internal.changes.cluster_plan
    cluster_probe:
      redirect: k8n.cluster.__internal.verify.cluster_probe
    cluster_record:
      redirect: k8n.cluster.__internal.verify.cluster_record
    cluster_reset:
      redirect: k8n.cluster.__internal.guards.cluster_reset
    cluster_restore:
      redirect: k8n.cluster.__internal.backup.cluster_restore
    cluster_site:
      redirect: k8n.cluster.__internal.setup.cluster_site
    cluster_summary:
      redirect: k8n.cluster.__internal.verify.cluster_summary
    cluster_up:
      redirect: k8n.cluster.__internal.setup.cluster_up
    controller_check:
      redirect: k8n.cluster.__internal.preflight.controller_check
    controller_folders:
      redirect: k8n.cluster.__internal.setup.controller_folders
    controller_plan:
      redirect: k8n.cluster.__internal.setup.controller_plan
    controller_python:
      redirect: k8n.cluster.__internal.setup.controller_python
    controller_verify:
      redirect: k8n.cluster.__internal.setup.controller_verify
    deployed_check:
      redirect: k8n.cluster.__internal.verify.deployed_check
    deprecated_apis:
      redirect: k8n.cluster.__internal.upgrade.deprecated_apis
    download_probe:
      redirect: k8n.cluster.__internal.kubespray.download_probe
    drain_forecast:
      redirect: k8n.cluster.__internal.maintenance.drain_forecast
    etcd_recovery:
      redirect: k8n.cluster.__internal.backup.etcd_recovery
    etcd_removal:
      redirect: k8n.cluster.__internal.changes.etcd_removal
    etcd_servers:
      redirect: k8n.cluster.__internal.changes.etcd_servers
    etcd_signing_files:
      redirect: k8n.cluster.__internal.kubespray.etcd_signing_files
    etcd_snapshot:
      redirect: k8n.cluster.__internal.backup.etcd_snapshot
    fail_with_fix:
      redirect: k8n.cluster.__internal.guards.fail_with_fix
    firewall_rules:
      redirect: k8n.cluster.__internal.prepare.firewall_rules
    first_login:
      redirect: k8n.cluster.__internal.setup.first_login
    host_drift:
      redirect: k8n.cluster.__internal.verify.host_drift
    host_firewall:
      redirect: k8n.cluster.__internal.prepare.host_firewall
    host_keys:
      redirect: k8n.cluster.__internal.setup.host_keys
    identity_guard:
      redirect: k8n.cluster.__internal.guards.identity_guard
    inventory_check:
      redirect: k8n.cluster.__internal.preflight.inventory_check
    key_files:
      redirect: k8n.cluster.__internal.backup.key_files
    kubeadm_health_check:
      redirect: k8n.cluster.__internal.upgrade.kubeadm_health_check
    kubeadm_state:
      redirect: k8n.cluster.__internal.kubespray.kubeadm_state
    kubelet_login:
      redirect: k8n.cluster.__internal.maintenance.kubelet_login
    kubespray_assertions:
      redirect: k8n.cluster.__internal.kubespray.kubespray_assertions
    kubespray_check:
      redirect: k8n.cluster.__internal.kubespray.kubespray_check
    kubespray_commands:
      redirect: k8n.cluster.__internal.kubespray.kubespray_commands
    kubespray_decision:
      redirect: k8n.cluster.__internal.kubespray.kubespray_decision
    kubespray_settings:
      redirect: k8n.cluster.__internal.kubespray.kubespray_settings
    maintenance_probe:
      redirect: k8n.cluster.__internal.maintenance.maintenance_probe
    mirror_check:
      redirect: k8n.cluster.__internal.preflight.mirror_check
    namespace_guard:
      redirect: k8n.cluster.__internal.guards.namespace_guard
    node_drain:
      redirect: k8n.cluster.__internal.maintenance.node_drain
    peer_probe:
      redirect: k8n.cluster.__internal.preflight.peer_probe
    preflight_report:
      redirect: k8n.cluster.__internal.preflight.preflight_report
    preflight_settings:
      redirect: k8n.cluster.__internal.preflight.preflight_settings
    restore_probe:
      redirect: k8n.cluster.__internal.backup.restore_probe
    roll_settings:
      redirect: k8n.cluster.__internal.upgrade.roll_settings
    runtime_guard:
      redirect: k8n.cluster.__internal.guards.runtime_guard
    settings_activate:
      redirect: k8n.cluster.__internal.changes.settings_activate
    settings_expected:
      redirect: k8n.cluster.__internal.changes.settings_expected
    settings_probe:
      redirect: k8n.cluster.__internal.changes.settings_probe
    snapshot_store:
      redirect: k8n.cluster.__internal.backup.snapshot_store
    snapshot_unpack:
      redirect: k8n.cluster.__internal.backup.snapshot_unpack
    stored_arguments:
      redirect: k8n.cluster.__internal.upgrade.stored_arguments
    through_proxy:
      redirect: k8n.cluster.__internal.setup.through_proxy
    upgrade_path:
      redirect: k8n.cluster.__internal.upgrade.upgrade_path
    workload_agent:
      redirect: k8n.cluster.__internal.verify.workload_agent
    workload_test:
      redirect: k8n.cluster.__internal.verify.workload_test
  action:
    admin_kubeconfig:
      redirect: k8n.cluster.__internal.verify.admin_kubeconfig
    api_endpoint:
      redirect: k8n.cluster.__internal.changes.api_endpoint
    argument_guard:
      redirect: k8n.cluster.__internal.guards.argument_guard
    batch_answers:
      redirect: k8n.cluster.__internal.batches.batch_answers
    batch_reports:
      redirect: k8n.cluster.__internal.batches.batch_reports
    batch_runs:
      redirect: k8n.cluster.__internal.batches.batch_runs
    batches:
      redirect: k8n.cluster.__internal.batches.batches
    between_check:
      redirect: k8n.cluster.__internal.preflight.between_check
    bundle:
      redirect: k8n.cluster.__internal.kubespray.bundle
    certificate_renewal:
      redirect: k8n.cluster.__internal.maintenance.certificate_renewal
    change_guard:
      redirect: k8n.cluster.__internal.guards.change_guard
    closing_snapshot:
      redirect: k8n.cluster.__internal.backup.closing_snapshot
    cluster_apply:
      redirect: k8n.cluster.__internal.changes.cluster_apply
    cluster_check:
      redirect: k8n.cluster.__internal.verify.cluster_check
    cluster_directory:
      redirect: k8n.cluster.__internal.setup.cluster_directory
    cluster_inputs:
      redirect: k8n.cluster.__internal.setup.cluster_inputs
    cluster_lock:
      redirect: k8n.cluster.__internal.guards.cluster_lock
    cluster_maintain:
      redirect: k8n.cluster.__internal.maintenance.cluster_maintain
    cluster_names:
      redirect: k8n.cluster.__internal.prepare.cluster_names
    cluster_plan:
      redirect: k8n.cluster.__internal.changes.cluster_plan
    cluster_probe:
      redirect: k8n.cluster.__internal.verify.cluster_probe
    cluster_record:
      redirect: k8n.cluster.__internal.verify.cluster_record
    cluster_reset:
      redirect: k8n.cluster.__internal.guards.cluster_reset
    cluster_restore:
      redirect: k8n.cluster.__internal.backup.cluster_restore
    cluster_site:
      redirect: k8n.cluster.__internal.setup.cluster_site
    cluster_summary:
      redirect: k8n.cluster.__internal.verify.cluster_summary
    cluster_up:
      redirect: k8n.cluster.__internal.setup.cluster_up
    controller_check:
      redirect: k8n.cluster.__internal.preflight.controller_check
    controller_folders:
      redirect: k8n.cluster.__internal.setup.controller_folders
    controller_plan:
      redirect: k8n.cluster.__internal.setup.controller_plan
    controller_python:
      redirect: k8n.cluster.__internal.setup.controller_python
    controller_verify:
      redirect: k8n.cluster.__internal.setup.controller_verify
    deployed_check:
      redirect: k8n.cluster.__internal.verify.deployed_check
    deprecated_apis:
      redirect: k8n.cluster.__internal.upgrade.deprecated_apis
    download_probe:
      redirect: k8n.cluster.__internal.kubespray.download_probe
    drain_forecast:
      redirect: k8n.cluster.__internal.maintenance.drain_forecast
    etcd_recovery:
      redirect: k8n.cluster.__internal.backup.etcd_recovery
    etcd_removal:
      redirect: k8n.cluster.__internal.changes.etcd_removal
    etcd_servers:
      redirect: k8n.cluster.__internal.changes.etcd_servers
    etcd_signing_files:
      redirect: k8n.cluster.__internal.kubespray.etcd_signing_files
    etcd_snapshot:
      redirect: k8n.cluster.__internal.backup.etcd_snapshot
    fail_with_fix:
      redirect: k8n.cluster.__internal.guards.fail_with_fix
    firewall_rules:
      redirect: k8n.cluster.__internal.prepare.firewall_rules
    first_login:
      redirect: k8n.cluster.__internal.setup.first_login
    host_drift:
      redirect: k8n.cluster.__internal.verify.host_drift
    host_firewall:
      redirect: k8n.cluster.__internal.prepare.host_firewall
    host_keys:
      redirect: k8n.cluster.__internal.setup.host_keys
    identity_guard:
      redirect: k8n.cluster.__internal.guards.identity_guard
    inventory_check:
      redirect: k8n.cluster.__internal.preflight.inventory_check
    key_files:
      redirect: k8n.cluster.__internal.backup.key_files
    kubeadm_health_check:
      redirect: k8n.cluster.__internal.upgrade.kubeadm_health_check
    kubelet_login:
      redirect: k8n.cluster.__internal.maintenance.kubelet_login
    kubespray_assertions:
      redirect: k8n.cluster.__internal.kubespray.kubespray_assertions
    kubespray_check:
      redirect: k8n.cluster.__internal.kubespray.kubespray_check
    kubespray_commands:
      redirect: k8n.cluster.__internal.kubespray.kubespray_commands
    kubespray_decision:
      redirect: k8n.cluster.__internal.kubespray.kubespray_decision
    kubespray_settings:
      redirect: k8n.cluster.__internal.kubespray.kubespray_settings
    maintenance_probe:
      redirect: k8n.cluster.__internal.maintenance.maintenance_probe
    mirror_check:
      redirect: k8n.cluster.__internal.preflight.mirror_check
    namespace_guard:
      redirect: k8n.cluster.__internal.guards.namespace_guard
    node_drain:
      redirect: k8n.cluster.__internal.maintenance.node_drain
    peer_probe:
      redirect: k8n.cluster.__internal.preflight.peer_probe
    preflight_report:
      redirect: k8n.cluster.__internal.preflight.preflight_report
    preflight_settings:
      redirect: k8n.cluster.__internal.preflight.preflight_settings
    restore_probe:
      redirect: k8n.cluster.__internal.backup.restore_probe
    roll_settings:
      redirect: k8n.cluster.__internal.upgrade.roll_settings
    runtime_guard:
      redirect: k8n.cluster.__internal.guards.runtime_guard
    settings_activate:
      redirect: k8n.cluster.__internal.changes.settings_activate
    settings_expected:
      redirect: k8n.cluster.__internal.changes.settings_expected
    settings_probe:
      redirect: k8n.cluster.__internal.changes.settings_probe
    snapshot_store:
      redirect: k8n.cluster.__internal.backup.snapshot_store
    snapshot_unpack:
      redirect: k8n.cluster.__internal.backup.snapshot_unpack
    stored_arguments:
      redirect: k8n.cluster.__internal.upgrade.stored_arguments
    through_proxy:
      redirect: k8n.cluster.__internal.setup.through_proxy
    upgrade_path:
      redirect: k8n.cluster.__internal.upgrade.upgrade_path
    workload_test:
      redirect: k8n.cluster.__internal.verify.workload_test

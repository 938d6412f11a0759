---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Checks whether Kubespray's settings have taken effect in the running components. The importing play sets _k8n_stage to
# plan, record or adopt, the `stage` option of settings_expected.
- name: Predict the effects of the settings
  k8n.cluster.__internal.changes.settings_expected:
    settings: __k8n_settings
    stage: "{{ _k8n_stage }}"
  run_once: true
  any_errors_fatal: true
  no_log: true
  register: __k8n_expected

- name: Observe the settings in the running components
  k8n.cluster.__internal.changes.settings_probe:
    expected: __k8n_expected
    addons: "{{ _k8n_reads_addons }}"
    bin_dir: "{{ bin_dir | default(omit) }}"
    kube_config_dir: "{{ kube_config_dir | default(omit) }}"
    containerd_cfg_dir: "{{ containerd_cfg_dir | default(omit) }}"
  become: true
  vars:
    # The merge playbook has no probe results and must not contact any host. There, this empty default makes the
    # condition below skip the task.
    __k8n_cluster_probe: {}
    _k8n_reads_addons: "{{ _k8n_stage != 'record' and 'kube_control_plane' in group_names }}"
  when:
    - inventory_hostname in __k8n_expected.hosts or _k8n_reads_addons | bool
    - __k8n_cluster_probe.clock is defined
  # Ignore errors: the report then lists the settings of this host as not observable.
  ignore_errors: true
  ignore_unreachable: true
  timeout: 300
  no_log: true
  register: __k8n_observed

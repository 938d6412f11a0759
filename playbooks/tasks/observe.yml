---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Compare the settings with the running components. _k8n_stage is the stage of settings_expected.
- name: Predict the effects of the settings
  k8n.cluster.settings_expected:
    settings: __k8n_settings
    stage: "{{ _k8n_stage }}"
  run_once: true
  any_errors_fatal: true
  no_log: true
  register: __k8n_expected

- name: Observe the settings in the running components
  k8n.cluster.settings_probe:
    expected: __k8n_expected
    addons: "{{ _k8n_reads_addons }}"
    bin_dir: "{{ bin_dir | default(omit) }}"
    kube_config_dir: "{{ kube_config_dir | default(omit) }}"
    containerd_cfg_dir: "{{ containerd_cfg_dir | default(omit) }}"
  become: true
  vars:
    # merge has no probe results and contacts no host, so this default skips the task.
    __k8n_cluster_probe: {}
    _k8n_reads_addons: "{{ _k8n_stage != 'record' and 'kube_control_plane' in group_names }}"
  when:
    - inventory_hostname in __k8n_expected.hosts or _k8n_reads_addons | bool
    - __k8n_cluster_probe.clock is defined
  # A setting that cannot be read is reported as not observable.
  ignore_errors: true
  ignore_unreachable: true
  timeout: 300
  no_log: true
  register: __k8n_observed

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Probes each host, for verify and plan. _k8n_wait is how many seconds to wait for components that are starting.
- name: Determine which checks are enabled
  k8n.cluster.__internal.preflight.preflight_settings:
    hosts: "{{ ansible_play_hosts_all }}"
    all_hosts: true
  register: __k8n_wanted
  run_once: true
  ignore_errors: false
  any_errors_fatal: true

- name: Collect the cluster state from the host
  k8n.cluster.__internal.verify.cluster_probe:
    name: "{{ inventory_hostname }}"
    etcd: "{{ inventory_hostname in __k8n_wanted.etcd_members }}"
    control_plane: "{{ 'kube_control_plane' in group_names }}"
    node: >-
      {{ group_names | intersect(['k8s_cluster', 'kube_control_plane', 'kube_node', 'calico_rr']) | length > 0 }}
    bin_dir: "{{ bin_dir | default(omit) }}"
    kube_config_dir: "{{ kube_config_dir | default(omit) }}"
    kube_cert_dir: "{{ kube_cert_dir | default(kube_config_dir | default('/etc/kubernetes') ~ '/ssl') }}"
    etcd_cert_dir: "{{ etcd_cert_dir | default(etcd_config_dir | default('/etc/ssl/etcd') ~ '/ssl') }}"
    sysctl_file: "{{ sysctl_file_path | default(omit) }}"
    container_manager: "{{ container_manager | default(omit) }}"
    containerd_cfg_dir: "{{ containerd_cfg_dir | default(omit) }}"
    namespaces: "{{ __k8n_wanted.addon_namespaces }}"
    api_url: "{{ __k8n_wanted.api_url }}"
    tries_anonymous: "{{ remove_anonymous_access | default(false) }}"
    wait: "{{ _k8n_wait }}"
  # A task timeout that exceeds all of the probe's own timeouts combined. Without it, a host that accepts the SSH login
  # and then hangs or dies would block the play forever.
  timeout: "{{ _k8n_wait | float | round(0, 'ceil') | int + __k8n_wanted.run.probe_timeout }}"
  register: __k8n_cluster_probe

- name: Read the settings of the running control plane and etcd
  k8n.cluster.__internal.kubespray.kubeadm_state:
    bin_dir: "{{ bin_dir | default(omit) }}"
    kube_config_dir: "{{ kube_config_dir | default(omit) }}"
    kube_cert_dir: "{{ kube_cert_dir | default(kube_config_dir | default('/etc/kubernetes') ~ '/ssl') }}"
  timeout: "{{ __k8n_wanted.run.probe_timeout }}"
  when: "'kube_control_plane' in group_names or 'etcd' in group_names"
  register: __k8n_kubeadm

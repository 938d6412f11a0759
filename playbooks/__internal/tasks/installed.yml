---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Detect the installed etcd and control plane
  k8n.cluster.__internal.backup.restore_probe:
    bin_dir: "{{ bin_dir | default(omit) }}"
    kube_config_dir: "{{ kube_config_dir | default(omit) }}"
    kube_cert_dir: "{{ kube_cert_dir | default(kube_config_dir | default('/etc/kubernetes') ~ '/ssl') }}"
    etcd_cert_dir: "{{ etcd_cert_dir | default(etcd_config_dir | default('/etc/ssl/etcd') ~ '/ssl') }}"
    etcd_data_dir: "{{ etcd_data_dir | default(omit) }}"
    read_data: "{{ _k8n_read_data }}"
  register: __k8n_installed

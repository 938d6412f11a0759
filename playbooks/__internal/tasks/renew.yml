---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the certificate expiry threshold
  k8n.cluster.__internal.preflight.preflight_settings:
    hosts: "{{ ansible_play_hosts_all }}"
  register: __k8n_wanted
  run_once: true

- name: Renew certificates that expire within the threshold
  k8n.cluster.__internal.maintenance.certificate_renewal:
    days: "{{ __k8n_wanted.run.thresholds.certificate_days | default(omit) }}"
    bin_dir: "{{ bin_dir | default(omit) }}"
    kube_config_dir: "{{ kube_config_dir | default(omit) }}"
    kube_cert_dir: "{{ kube_cert_dir | default(kube_config_dir | default('/etc/kubernetes') ~ '/ssl') }}"
  register: __k8n_renewed

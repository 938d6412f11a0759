---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Creates deleted objects again, by running the phases of kubeadm init in the extra variable _k8n_phases.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Restore the objects of kubeadm
  hosts: kube_control_plane[0]
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    _k8n_phases: []
  tasks:
    - name: Run the phase
      ansible.builtin.command:
        argv: >-
          {{ [bin_dir | default('/usr/local/bin') ~ '/kubeadm', 'init', 'phase'] + item.split()
             + ['--config', kube_config_dir | default('/etc/kubernetes') ~ '/kubeadm-config.yaml']
             + (['--skip-token-print'] if item == 'bootstrap-token' else []) }}
      environment: {http_proxy: "", https_proxy: "", HTTP_PROXY: "", HTTPS_PROXY: ""}
      loop: "{{ _k8n_phases }}"
      changed_when: true

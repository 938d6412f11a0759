---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

# Runs once and contacts no host. It must also work with --limit, and with an inventory that has no cluster. localhost
# is only a fallback: otherwise it would continue with later plays after all cluster hosts have failed.
- name: Check Kubespray and the command line
  hosts: "{{ groups['all'] | default(['localhost'], true) }}"
  gather_facts: false
  become: false
  any_errors_fatal: true
  tags: [always]
  vars:
    _k8n_read_only: false
  tasks:
    - name: Check that Kubespray can run and the waivers are valid
      k8n.cluster.kubespray_check:
        read_only: "{{ _k8n_read_only }}"
      run_once: true

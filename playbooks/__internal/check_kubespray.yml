---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

# Runs once and contacts no host. It targets all inventory hosts, so that it also runs with any --limit or without
# cluster groups. localhost is used only for an empty inventory: if it were always included, it would keep the run going
# after all cluster hosts have failed. The lookup is false if the user's playbook imports ours, and --tags or --limit
# selects only its other plays.
- name: Check Kubespray and the command line
  hosts: >-
    {{ groups['all'] | default(['localhost'], true)
       if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}
  gather_facts: false
  become: false
  any_errors_fatal: true
  tags: [always]
  vars:
    _k8n_read_only: false
    _k8n_converge: false
    _k8n_operation: ""
  tasks:
    - name: Check that Kubespray can run and the waivers are valid
      k8n.cluster.__internal.kubespray.kubespray_check:
        read_only: "{{ _k8n_read_only }}"
        converge: "{{ _k8n_converge }}"
        operation: "{{ _k8n_operation }}"
      run_once: true

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

- name: Check the inventory
  hosts: "{{ 'all:localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  any_errors_fatal: true
  strategy: linear
  tasks:
    - name: Check the groups and variables
      k8n.cluster.__internal.preflight.inventory_check:
        all_hosts: true
      run_once: true

    - name: Check the maintenance options
      k8n.cluster.__internal.maintenance.cluster_maintain:
        validate_only: true
      run_once: true

- name: Configure SSH access and lock the cluster
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach_and_lock

- name: Maintain the hosts
  hosts: "{{ 'all:localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  any_errors_fatal: true
  strategy: linear
  tasks:
    - name: Plan and run the maintenance
      k8n.cluster.__internal.maintenance.cluster_maintain:
      run_once: true
      register: k8n_maintain_result

- name: Unlock the cluster
  ansible.builtin.import_playbook: k8n.cluster.__internal.unlock

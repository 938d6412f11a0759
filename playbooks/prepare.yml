# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

# Without this play, hosts in groups with outdated names would be skipped, and the run would still succeed.
- name: Check the inventory
  hosts: "{{ 'all:localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  any_errors_fatal: true
  tasks:
    - name: Validate the inventory and the host selection
      k8n.cluster.__internal.preflight.inventory_check:
        # Do not require a control plane group, because new workers may be prepared from a separate inventory before
        # they join.
        control_plane: false
      run_once: true

- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: __internal/bastion.yml

- name: Lock the cluster if it is reachable
  ansible.builtin.import_playbook: __internal/lock.yml
  vars:
    _k8n_lock_required: false

- name: Prepare the hosts
  ansible.builtin.import_playbook: __internal/prepare.yml

- name: Unlock the cluster
  ansible.builtin.import_playbook: k8n.cluster.__internal.unlock

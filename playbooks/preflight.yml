---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

# Without this play, an unreadable inventory would succeed with "no hosts matched".
- name: Check the inventory
  hosts: "{{ 'all:localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  any_errors_fatal: true
  tags: [always, preflight]
  tasks:
    - name: Validate the inventory and the host selection
      ansible.builtin.import_tasks: __internal/tasks/inventory.yml

- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: __internal/bastion.yml

- name: Check the hosts
  ansible.builtin.import_playbook: __internal/preflight.yml

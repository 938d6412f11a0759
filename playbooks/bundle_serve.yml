# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

# Run this in the air-gapped environment, on the machine that has the bundle.
- name: Serve an offline bundle
  hosts: "{{ 'localhost' if lookup('k8n.cluster.__internal.selected', limit=false) else 'all:!all' }}"
  connection: local
  gather_facts: true
  become: true
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Validate the inventory
      k8n.cluster.__internal.preflight.inventory_check:
      register: __k8n_inventory

    - name: Serve the bundle and point Kubespray to it
      ansible.builtin.import_role:
        name: k8n.cluster.bundle_serve
      vars:
        bundle_serve_dir: "{{ k8n_bundle | default('') | expanduser | realpath }}"
        # Write the mirror settings for the group all, not k8s_cluster: etcd hosts download files too, and need not be
        # in k8s_cluster.
        bundle_serve_group_vars: "{{ __k8n_inventory.directory }}/group_vars/all/offline_place.yml"

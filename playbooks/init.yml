---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on this machine with Ansible's own Python. The play variables override any connection settings from the inventory
# or group_vars/all. It also works without an inventory, because Ansible provides an implicit localhost.
- name: Set up the cluster directory
  hosts: "{{ 'localhost' if lookup('k8n.cluster.__internal.selected', limit=false) else 'all:!all' }}"
  connection: local
  gather_facts: false
  become: false
  vars:
    ansible_connection: local
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Create or update the cluster directory
      ansible.builtin.import_role:
        name: k8n.cluster.init
      vars:
        init_dir: "{{ k8n_dir | default('') }}"
        init_nodes: "{{ k8n_nodes | default([]) }}"
        init_control_plane: "{{ k8n_control_plane | default([]) }}"
        init_etcd: "{{ k8n_etcd | default([]) }}"
        init_workers: "{{ k8n_workers | default([]) }}"
        init_api_address: "{{ k8n_api_address | default('') }}"
        init_profile: "{{ k8n_profile | default('') }}"
        init_naming: "{{ k8n_naming | default('') }}"
        init_zones: "{{ k8n_zones | default([]) }}"
        init_user: "{{ k8n_user | default('') }}"
        init_port: "{{ k8n_port | default([]) }}"
        init_jump_host: "{{ k8n_jump_host | default('') }}"
        init_kubespray_version: "{{ kubespray_version | default('') }}"
        init_kubespray_source: "{{ k8n_kubespray_source | default('') }}"
        init_trust_host_keys: "{{ k8n_trust_host_keys | default(false) }}"
        init_known_hosts: "{{ k8n_known_hosts | default('') }}"
        init_ara: "{{ k8n_ara | default(false) }}"

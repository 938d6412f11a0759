# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

# Run this on a machine with internet access. No inventory host is contacted.
- name: Create a bundle for an air-gapped installation
  hosts: "{{ 'localhost' if lookup('k8n.cluster.__internal.selected', limit=false) else 'all:!all' }}"
  connection: local
  gather_facts: false
  become: false
  vars:
    ansible_connection: local
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Validate the inventory
      k8n.cluster.__internal.preflight.inventory_check:
        read_only: true

    - name: Download what the bundle is missing
      ansible.builtin.import_role:
        name: k8n.cluster.bundle
      vars:
        bundle_dir: "{{ k8n_bundle | default('') }}"
        bundle_machines: "{{ k8n_bundle_machines | default(['x86_64']) }}"
        bundle_kubespray_source: "{{ k8n_kubespray_source | default('') }}"

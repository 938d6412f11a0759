---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

# Contacts no host. The result is computed from the inventory and Kubespray's repository.
- name: Compute the Kubespray upgrade path
  hosts: localhost
  gather_facts: false
  become: false
  tasks:
    - name: List the releases to upgrade through and their changes
      k8n.cluster.__internal.upgrade.upgrade_path:
        made_by: "{{ k8n_upgrade_from | default('') }}"
        version: "{{ kubespray_version | default('') }}"
        source: "{{ k8n_kubespray_source | default('') }}"
        proxy: "{{ controller_proxy | default('') }}"

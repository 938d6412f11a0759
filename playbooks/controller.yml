---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on this machine with Ansible's own Python, overriding any inventory variables for localhost or all.
- name: Set up Kubespray on the control node
  hosts: "{{ 'localhost' if lookup('k8n.cluster.__internal.selected', limit=false) else 'all:!all' }}"
  connection: local
  gather_facts: false
  become: false
  vars:
    ansible_connection: local
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Install Kubespray and what it needs
      ansible.builtin.import_role:
        name: k8n.cluster.controller
      vars:
        controller_dir: "{{ k8n_dir | default('') }}"
        controller_kubespray_version: "{{ kubespray_version | default('') }}"
        controller_kubespray_source: "{{ k8n_kubespray_source | default('') }}"
        controller_ara: "{{ k8n_ara | default(false) }}"

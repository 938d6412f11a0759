---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

# Contacts no host. Runs on localhost, so that a fact returned by an untrusted host cannot override the output
# directory.
- name: Split the inventory into batches
  hosts: localhost
  gather_facts: false
  become: false
  tasks:
    - name: Validate the inventory and the host selection
      ansible.builtin.import_tasks: __internal/tasks/inventory.yml

    - name: List the hosts of each batch
      k8n.cluster.batches:
        size: "{{ k8n_batch_size | default(omit) }}"
        playbook: "{{ k8n_batch_playbook | default(omit) }}"
        dest: "{{ k8n_batches_dir | default(omit) }}"

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

# On localhost, since a fact of another host would decide what it runs.
- name: The batches on other machines
  hosts: localhost
  gather_facts: false
  become: false
  any_errors_fatal: true
  tasks:
    - name: Check that there is something to look at
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: Run those that have no report yet
      k8n.cluster.batch_runs:
        src: "{{ k8n_batches_dir | default('batches') }}"
        runners: "{{ k8n_batch_runners | default([]) }}"

- name: One report of all batches
  ansible.builtin.import_playbook: k8n.cluster.merge

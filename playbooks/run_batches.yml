---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

# Runs on localhost, so that a fact returned by an untrusted host cannot override the variables that select what to run.
- name: Run the batches on runner machines
  hosts: "{{ 'localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  any_errors_fatal: true
  tasks:
    - name: Refuse options that name another cluster
      k8n.cluster.__internal.preflight.inventory_check:
      run_once: true

    - name: Validate the inventory and the host selection
      ansible.builtin.import_tasks: __internal/tasks/inventory.yml

    - name: Run the batches that have no report yet
      k8n.cluster.__internal.batches.batch_runs:
        src: "{{ k8n_batches_dir | default('batches') }}"
        runners: "{{ k8n_batch_runners | default([]) }}"

- name: Merge the batches into one report
  ansible.builtin.import_playbook: k8n.cluster.merge

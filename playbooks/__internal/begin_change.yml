---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The first child run of a step that apply can roll back. It changes no configuration.
- name: Check the hosts, and cache the facts that the waves need
  ansible.builtin.import_playbook: k8n.cluster.__internal.preflight_with_facts

- name: Note the findings from before the change
  ansible.builtin.import_playbook: gate.yml

- name: Save what the change may rewrite
  hosts: k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tags: [always]
  tasks:
    - name: List Kubespray's directories and namespaces
      k8n.cluster.__internal.rollback.change_step:
        step: survey
      run_once: true

    - name: Save them on the hosts
      k8n.cluster.__internal.rollback.change_step:
        step: save

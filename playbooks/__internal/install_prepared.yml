---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the hosts again after prepare
  ansible.builtin.import_playbook: preflight.yml

- name: Kubespray installs the cluster
  ansible.builtin.import_playbook: k8n.cluster.kubespray
  vars:
    _k8n_caller_locks: true

- name: Finish a step of apply
  ansible.builtin.import_playbook: k8n.cluster.__internal.activate

# Kubespray can succeed even though an etcd member or a node is missing.
- name: Verify that the cluster matches the inventory
  ansible.builtin.import_playbook: k8n.cluster.verify
  vars:
    k8n_verify_after_deploy: true

- name: Back up the deployed cluster
  hosts: kube_control_plane
  gather_facts: false
  become: false
  any_errors_fatal: true
  strategy: linear
  tags: [verify]
  tasks:
    - name: Take a snapshot of the changed cluster
      k8n.cluster.__internal.backup.closing_snapshot:
        operation: deploy
        probes: __k8n_cluster_probe
      run_once: true

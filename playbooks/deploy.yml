---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# If the user passed -e ignore_assert_errors (only an extra variable is defined at parse time), run the audit first. It
# rejects that variable before any host is changed, and lists the waivers for single checks to use instead.
- name: Check the command line and the installed Kubespray
  ansible.builtin.import_playbook: >-
    {{ 'k8n.cluster.audit' if ignore_assert_errors is defined else 'k8n.cluster.check_kubespray' }}
  vars:
    _k8n_operation: deploy

# Ansible prints a banner even for a play without hosts. So import the plays in __internal, instead of the playbooks of
# the same names, which each begin by creating the groups and checking the inventory.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: __internal/bastion.yml

# Lock before preflight, whose network test binds ports that a concurrent run may need. If no host can be reached for
# the lock, continue without it, so that preflight can diagnose the hosts.
- name: Lock the cluster if it is reachable
  ansible.builtin.import_playbook: __internal/lock.yml
  tags: [always]
  vars:
    _k8n_lock_required: false

- name: Check the hosts, tolerating problems that prepare fixes
  ansible.builtin.import_playbook: k8n.cluster.preflight_before_prepare

- name: Require the cluster lock
  ansible.builtin.import_playbook: __internal/lock.yml
  tags: [always]
  vars:
    _k8n_lock_retry: true

- name: Prepare the hosts
  ansible.builtin.import_playbook: __internal/prepare.yml

- name: Check the hosts again after prepare
  ansible.builtin.import_playbook: __internal/preflight.yml

- name: Kubespray installs the cluster
  ansible.builtin.import_playbook: k8n.cluster.kubespray

- name: Finish a step of apply
  ansible.builtin.import_playbook: k8n.cluster.activate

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
      k8n.cluster.closing_snapshot:
        operation: deploy
        probes: __k8n_cluster_probe
      run_once: true

- name: Unlock the cluster
  ansible.builtin.import_playbook: k8n.cluster.unlock
  tags: [always]

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs all of Kubespray's cluster.yml on all hosts: a first installation, a step of apply, or k8n_unprotected.
# If the user passed -e ignore_assert_errors (only an extra variable is defined at parse time), run the audit first. It
# rejects that variable before any host is changed, and lists the waivers for single checks to use instead.
- name: Check the command line and the installed Kubespray
  ansible.builtin.import_playbook: >-
    {{ 'k8n.cluster.audit' if ignore_assert_errors is defined else 'k8n.cluster.__internal.check_kubespray' }}
  vars:
    _k8n_operation: deploy

# Ansible prints a banner even for a play without hosts. So import the plays in this directory, not the playbooks of
# the same names, which each begin by creating the groups and checking the inventory.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: bastion.yml

# Lock before preflight, whose network test binds ports that a concurrent run may need. If no host can be reached for
# the lock, continue without it, so that preflight can diagnose the hosts.
- name: Lock the cluster if it is reachable
  ansible.builtin.import_playbook: lock.yml
  tags: [always]
  vars:
    _k8n_lock_required: false
    _k8n_compares_hosts: true

# Before preflight, whose checks depend on these choices. If a host does not respond, preflight diagnoses it.
- name: Choose the DNS servers, the kube-proxy mode and encryption
  ansible.builtin.import_playbook: choices.yml

- name: Check the hosts, tolerating problems that prepare fixes
  ansible.builtin.import_playbook: k8n.cluster.__internal.preflight_before_prepare

- name: Require the cluster lock
  ansible.builtin.import_playbook: lock.yml
  tags: [always]
  vars:
    _k8n_lock_retry: true

- name: Require the choices
  ansible.builtin.import_playbook: choices.yml
  vars:
    _k8n_choices_retry: true

- name: Prepare the hosts
  ansible.builtin.import_playbook: prepare.yml

- name: Install and verify the cluster
  ansible.builtin.import_playbook: "{{ 'install_checked.yml' if ansible_check_mode else 'install_prepared.yml' }}"

- name: Unlock the cluster
  ansible.builtin.import_playbook: k8n.cluster.__internal.unlock
  tags: [always]

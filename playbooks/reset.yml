---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the command line and the installed Kubespray
  ansible.builtin.import_playbook: k8n.cluster.__internal.check_kubespray

# Asks for confirmation, even with --tags. The plays that reset the hosts run only if this play registered a
# confirmation.
- name: Confirm the cluster reset
  hosts: "{{ 'all' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  strategy: linear
  tags: [always]
  tasks:
    - name: Ask for the cluster name as confirmation
      k8n.cluster.__internal.guards.cluster_reset:
      run_once: true
      any_errors_fatal: true
      register: __k8n_reset

- name: Lock the cluster
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach_and_lock
  tags: [always]

# If the snapshot fails, nothing is reset: its play has a single host, and Ansible ends a run when all hosts of a play
# fail.
- name: Take an etcd snapshot unless it was declined
  ansible.builtin.import_playbook: k8n.cluster.snapshot
  when: __k8n_reset.snapshot | default(false) is truthy
  # The value of __k8n_reset if the confirmation was skipped. It is set here rather than with a default() filter,
  # because this variable outranks any fact of the same name that an untrusted host returns.
  vars:
    __k8n_reset: {}
    _k8n_only_with_data: true

- name: Keep the firewall of the hosts
  ansible.builtin.import_playbook: __internal/keep_firewall.yml
  vars:
    _k8n_resets: true

- name: Evaluate Kubespray's own checks
  ansible.builtin.import_playbook: k8n.cluster.audit
  vars:
    _k8n_audited: reset

- name: Reset the hosts with Kubespray
  ansible.builtin.import_playbook: "{{ lookup('k8n.cluster.__internal.kubespray_playbook', 'reset') }}"
  when:
    - __k8n_reset.confirmed | default(false) is truthy
    - __k8n_skip | length == 0 or not lookup('k8n.cluster.__internal.skipped', __k8n_skip)
  vars:
    __k8n_skip: {}
    kubespray_any_errors_fatal: true
    __k8n_reset: {}
    ignore_assert_errors: "{{ __k8n_ignore_assert_errors }}"
    __k8n_ignore_assert_errors: false
    reset_confirmation: true

- name: Remove the cluster's DNS address from the hosts that were reset
  hosts: k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr
  gather_facts: false
  become: true
  # The reset has already succeeded, so a failed cleanup is not an error.
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tags: [reset, dns]
  vars:
    __k8n_reset: {}
  tasks:
    - name: Clean up the resolver
      ansible.builtin.import_tasks: __internal/tasks/reset_dns.yml
      when: __k8n_reset.confirmed | default(false) is truthy

    - name: Clean up kube-proxy's rules
      ansible.builtin.import_tasks: __internal/tasks/reset_proxy.yml
      when: __k8n_reset.confirmed | default(false) is truthy

- name: Clear the recorded cluster state
  hosts: k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr
  gather_facts: false
  become: false
  vars:
    __k8n_reset: {}
  tasks:
    # Keep the state files if the reset failed on any host. That host still runs its part of the cluster, so later runs
    # must still compare the inventory with the recorded state.
    - name: Remove the cluster's state files, and move its credentials aside
      k8n.cluster.__internal.guards.cluster_reset:
        done: true
      run_once: true
      when:
        - __k8n_reset.confirmed | default(false) is truthy
        - ansible_play_hosts_all | difference(ansible_play_hosts) | length == 0

- name: Unlock the cluster
  ansible.builtin.import_playbook: k8n.cluster.__internal.unlock
  tags: [always]

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Includes localhost, so that if the lock is refused, localhost fails too and no host is left to run the later plays.
- name: Lock the cluster
  hosts: >-
    {{ 'all:!all' if _k8n_lock_retry and (hostvars['localhost'].__k8n_locked | default({})).hosts | default([])
       or _k8n_caller_locks or lookup('ansible.builtin.env', 'K8N_PARENT_LOCK')
       or not lookup('k8n.cluster.__internal.selected') else 'all:localhost' }}
  gather_facts: false
  become: false
  any_errors_fatal: true
  strategy: linear
  vars: &defaults
    _k8n_lock_required: true
    # True if the playbook that imports the importing one takes and releases the lock.
    _k8n_caller_locks: false
    # True if the playbook compares the hosts with the record itself, through deployed_check.
    _k8n_compares_hosts: false
    # True if hosts with other CAs are accepted beside hosts of the recorded cluster.
    _k8n_mixed_hosts: false
    # True if the playbook has tried to lock before. If that succeeded, this play has no hosts.
    _k8n_lock_retry: false
  tasks:
    # Uses delegate_to, so that hosts outside --limit are locked too. The hosts are sorted, so that two competing runs
    # conflict on the first host instead of each locking some.
    - name: Acquire the lock on the control plane and etcd hosts
      k8n.cluster.__internal.guards.cluster_lock:
        state: claimed
      loop: "{{ groups['kube_control_plane'] | default([]) | union(groups['etcd'] | default([])) | sort }}"
      delegate_to: "{{ item }}"
      run_once: true

    - name: Stop if another run holds the lock
      k8n.cluster.__internal.guards.cluster_lock:
        state: locked
        required: "{{ _k8n_lock_required }}"
      run_once: true
      register: __k8n_locked

    - name: Wait for the commands of an interrupted run
      k8n.cluster.__internal.guards.cluster_lock:
        state: idle
      when:
        - __k8n_locked.resumes | default(false) is truthy
        - group_names | intersect(['k8s_cluster', 'kube_control_plane', 'kube_node', 'etcd', 'calico_rr']) | length > 0

- name: Compare the hosts with the record
  hosts: >-
    {{ 'all:!all' if _k8n_lock_retry or _k8n_caller_locks or _k8n_compares_hosts
       or lookup('ansible.builtin.env', 'K8N_PARENT_LOCK') or not lookup('k8n.cluster.__internal.recorded', 'ca')
       or not lookup('k8n.cluster.__internal.selected')
       else 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr' }}
  gather_facts: false
  become: true
  # A new host may lack Python or sudo, and a lost one does not respond.
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  vars: *defaults
  tasks:
    - name: Read the CAs
      ansible.builtin.import_tasks: tasks/installed.yml
      vars:
        _k8n_read_data: false

    - name: Refuse the hosts of another cluster
      k8n.cluster.__internal.guards.cluster_guard:
        probes: __k8n_installed
        mixed: "{{ _k8n_mixed_hosts }}"
      run_once: true
      ignore_errors: false
      any_errors_fatal: true

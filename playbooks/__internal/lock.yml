---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Includes localhost, so that if the lock is refused, localhost fails too and no host is left to run the later plays.
- name: Lock the cluster
  hosts: >-
    {{ 'all:!all' if _k8n_lock_retry and (hostvars['localhost'].__k8n_locked | default({})).hosts | default([])
       or not lookup('k8n.cluster.__internal.selected') else 'all:localhost' }}
  gather_facts: false
  become: false
  any_errors_fatal: true
  strategy: linear
  vars:
    _k8n_lock_required: true
    # True if the playbook has tried to lock before. If that succeeded, this play has no hosts.
    _k8n_lock_retry: false
  tasks:
    # Uses delegate_to, so that hosts outside --limit are locked too. The hosts are sorted, so that two competing runs
    # conflict on the first host instead of each locking some.
    - name: Acquire the lock on the control plane and etcd hosts
      k8n.cluster.cluster_lock:
        state: claimed
      loop: "{{ groups['kube_control_plane'] | default([]) | union(groups['etcd'] | default([])) | sort }}"
      delegate_to: "{{ item }}"
      run_once: true

    - name: Stop if another run holds the lock
      k8n.cluster.cluster_lock:
        state: locked
        required: "{{ _k8n_lock_required }}"
      run_once: true
      register: __k8n_locked

    - name: Wait for the commands of an interrupted run
      k8n.cluster.cluster_lock:
        state: idle
      when:
        - __k8n_locked.resumes | default(false) is truthy
        - group_names | intersect(['k8s_cluster', 'kube_control_plane', 'kube_node', 'etcd', 'calico_rr']) | length > 0

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Releases the cluster lock. If a run fails before this play, the lock is released when ansible-playbook exits.
- name: Unlock the cluster
  hosts: >-
    {{ 'all:!all' if _k8n_caller_locks or lookup('ansible.builtin.env', 'K8N_PARENT_LOCK')
       or not lookup('k8n.cluster.__internal.selected') else 'all:localhost' }}
  gather_facts: false
  become: false
  strategy: linear
  vars:
    _k8n_caller_locks: false
  tasks:
    - name: Release the lock
      k8n.cluster.__internal.guards.cluster_lock:
        state: released
      run_once: true

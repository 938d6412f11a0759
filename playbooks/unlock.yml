---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Releases the cluster lock. If a run fails before this play, the lock is released when ansible-playbook exits.
- name: Unlock the cluster
  hosts: "{{ 'all:localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  strategy: linear
  tasks:
    - name: Release the lock
      k8n.cluster.cluster_lock:
        state: released
      run_once: true

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A run that does not get here releases the lock when it exits.
- name: Unlock the cluster
  hosts: all:localhost
  gather_facts: false
  become: false
  strategy: linear
  tasks:
    - name: Release the lock
      k8n.cluster.cluster_lock:
        state: released
      run_once: true

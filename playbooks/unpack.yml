---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create the cluster directory from a snapshot
  hosts: localhost
  connection: local
  gather_facts: false
  become: false
  tasks:
    - name: Unpack the inventory, settings and state files
      k8n.cluster.__internal.backup.snapshot_unpack:
        snapshot: "{{ k8n_snapshot | default('') }}"
        path: "{{ k8n_dir | default('') }}"

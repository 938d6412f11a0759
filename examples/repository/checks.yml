---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the access to any host
  hosts: all
  gather_facts: false
  tasks:
    - name: Check that sudo works and responds quickly
      k8n.cluster.sudo_check:

    - name: Check that the hostname is the inventory name and resolves
      k8n.cluster.hostname_check:

    - name: Check that SSH is fast enough
      k8n.cluster.ssh_latency:

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs only the firewall tasks of the prepare role, with fixed rules, so that the scenario is fast and needs no
# Kubespray. `make vm` tests the whole role.
- name: Set up the firewalls
  hosts: firewall
  gather_facts: false
  vars:
    __prepare_timeout: 600
    __prepare_rules:
      ports: [10250/tcp, 4789/udp, 30000-32767/tcp]
      pod_subnets: [10.233.64.0/18]
      ipip: true
  tasks:
    - name: Probe the hosts
      ansible.builtin.import_role:
        name: k8n.cluster.prepare
        tasks_from: probe

    - name: Set up the firewall
      ansible.builtin.import_role:
        name: k8n.cluster.prepare
        tasks_from: firewall

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the ports and subnets from Kubespray
  k8n.cluster.kubespray_settings:
  register: __prepare_settings
  run_once: true

# A failure stops all hosts: a source list that omits one host must not be applied to the others.
- name: List the traffic that the firewall must allow
  k8n.cluster.firewall_rules:
    settings: __prepare_settings
    sources: "{{ prepare_firewall_sources }}"
    public_ports: "{{ prepare_firewall_ports }}"
  register: __prepare_rules
  any_errors_fatal: true

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the ports and subnets from Kubespray
  k8n.cluster.__internal.kubespray.kubespray_settings:
  register: __prepare_settings
  run_once: true

# A failure here stops all hosts. If prepare_firewall_sources omits one host, applying it to the others would cut that
# host off.
- name: List the traffic that the firewall must allow
  k8n.cluster.__internal.prepare.firewall_rules:
    settings: __prepare_settings
    sources: "{{ prepare_firewall_sources }}"
    public_ports: "{{ prepare_firewall_ports }}"
  register: __prepare_rules
  any_errors_fatal: true

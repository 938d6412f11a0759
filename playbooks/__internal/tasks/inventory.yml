---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Validate the inventory
  k8n.cluster.__internal.preflight.inventory_check:
    read_only: true
  run_once: true

- name: Check that k8n_hosts matches at least one host
  ansible.builtin.assert:
    that: query('ansible.builtin.inventory_hostnames', _k8n_pattern) | length > 0
    fail_msg: "k8n_hosts is '{{ _k8n_pattern }}', which is neither a host nor a group of this inventory."
    quiet: true
  vars:
    # Read k8n_hosts from localhost, because an untrusted host could return a fact of that name to override it.
    _k8n_pattern: "{{ hostvars['localhost'].k8n_hosts }}"
  when: hostvars['localhost'].k8n_hosts is defined
  run_once: true

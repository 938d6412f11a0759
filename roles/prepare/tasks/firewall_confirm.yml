---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Test with a new connection: an established one passes even if the firewall drops new ones.
- name: Close the SSH connection
  ansible.builtin.meta: reset_connection

- name: Cancel the firewall rollback over a new connection
  k8n.cluster.__internal.prepare.host_firewall:
    name: "{{ prepare_firewall }}"
    confirm: "{{ __prepare_enabled.connection }}"
  register: __prepare_confirmed
  ignore_unreachable: true

- name: Report that the firewall blocks SSH
  ansible.builtin.fail:
    msg: >-
      A new SSH connection failed after {{ prepare_firewall }} was enabled. The host disables {{ prepare_firewall }}
      again within {{ _prepare_rollback_after }} seconds. Then remove the rule that denies SSH, and
      run the playbook again.
  when: __prepare_confirmed is unreachable

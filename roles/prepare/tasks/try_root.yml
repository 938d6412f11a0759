# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Try to become root
  block:
    - name: Read the user ID
      become: true
      ansible.builtin.raw: id -u
      register: __prepare_root
      check_mode: false
      changed_when: false
      ignore_unreachable: true
  rescue:
    - name: Report that root access failed
      ansible.builtin.debug:
        msg: Root access failed. The host was not changed.

- name: Stop without root access
  ansible.builtin.fail:
    msg: >-
      prepare_grant_via is {{ _prepare_via }}, but that did not give root access (user ID 0):
      {{ __prepare_root.stdout | default('') | trim or __prepare_root.msg }} -
      check {{ 'prepare_su_password' if _prepare_via == 'su' else
               'prepare_root_user, prepare_root_private_key_file and prepare_root_password' }}.
  when: "'0' not in __prepare_root.stdout_lines | default([]) | map('trim')"

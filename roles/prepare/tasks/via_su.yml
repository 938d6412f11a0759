# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Some settings have several variable names. These are the names with the highest precedence.
- name: Run as root through su
  ansible.builtin.include_tasks: "{{ _prepare_file }}"
  vars:
    ansible_become: true
    ansible_become_method: ansible.builtin.su
    ansible_su_exe: su
    ansible_su_flags: ""
    ansible_su_user: root
    ansible_su_pass: "{{ prepare_su_password }}"

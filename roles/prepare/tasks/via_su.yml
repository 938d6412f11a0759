# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Ansible has several variable names for some become settings. Use those with the highest precedence, to override the
# user's own settings.
- name: Run as root through su
  ansible.builtin.include_tasks: "{{ _prepare_file }}"
  vars:
    ansible_become: true
    ansible_become_method: ansible.builtin.su
    ansible_su_exe: su
    ansible_su_flags: ""
    ansible_su_user: root
    ansible_su_pass: "{{ prepare_su_password }}"

# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Where a setting has several variable names, the one set here is the last that Ansible reads, which counts.
- name: Run as root through su
  ansible.builtin.include_tasks: "{{ _prepare_file }}"
  vars:
    ansible_become: true
    ansible_become_method: ansible.builtin.su
    ansible_su_exe: su
    ansible_su_flags: ""
    ansible_su_user: root
    ansible_su_pass: "{{ prepare_su_password }}"

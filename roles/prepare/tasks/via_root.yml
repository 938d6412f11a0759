# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Run directly, because the SSH user is root
  ansible.builtin.include_tasks: "{{ _prepare_file }}"
  vars:
    ansible_become: false

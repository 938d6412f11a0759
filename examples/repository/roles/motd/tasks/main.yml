---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Write the message of the day
  ansible.builtin.copy:
    content: "{{ inventory_hostname }} is managed by Ansible.\n"
    dest: /etc/motd
    owner: root
    group: root
    mode: "0644"

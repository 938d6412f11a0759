# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Run with the SSH user's become settings
  ansible.builtin.include_tasks: "{{ _prepare_file }}"

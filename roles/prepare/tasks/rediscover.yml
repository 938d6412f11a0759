# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The cached facts predate the installation of Python, or describe the host's previous operating system.
- name: Reset Python interpreter discovery
  ansible.builtin.meta: clear_facts

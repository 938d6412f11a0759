# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Restart the registry first: with its package's default settings, it occupies the port that nginx needs.
- name: Restart docker-registry
  ansible.builtin.service:
    name: docker-registry
    state: restarted

- name: Restart nginx
  ansible.builtin.service:
    name: nginx
    state: restarted

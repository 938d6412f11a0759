---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install the cluster, or apply the differences
  ansible.builtin.import_playbook: "__internal/{{ lookup('k8n.cluster.__internal.entry', 'converge') }}.yml"

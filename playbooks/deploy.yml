---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install the cluster, or change a recorded one by a plan
  ansible.builtin.import_playbook: "__internal/{{ lookup('k8n.cluster.__internal.entry', 'deploy') }}.yml"

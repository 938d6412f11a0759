---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the hosts and the changed settings
  ansible.builtin.import_playbook: k8n.cluster.preflight

- name: Apply the settings with Kubespray
  ansible.builtin.import_playbook: k8n.cluster.kubespray

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# With _k8n_converge, the plan can also install a missing cluster, and k8n_auto_approve replaces the saved plan.
- name: Plan and apply
  ansible.builtin.import_playbook: k8n.cluster.apply
  vars:
    _k8n_converge: true

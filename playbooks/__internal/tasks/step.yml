---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Guards a playbook that only apply may run. _k8n_step is the data that apply passed to it.
- name: Check that k8n.cluster.apply started this step
  ansible.builtin.assert:
    that: _k8n_step | length > 0
    fail_msg: This is a step of k8n.cluster.apply and cannot run alone. Start with k8n.cluster.plan.
    quiet: true

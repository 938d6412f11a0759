---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Records in the state files a cluster that was created, changed or upgraded manually. All checks of verify run first,
# because the state is recorded only if the hosts match the inventory.
- name: Lock the cluster if it is reachable
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach_and_lock
  tags: [always]
  vars:
    _k8n_lock_required: false

- name: Verify the cluster and record it in the state file
  ansible.builtin.import_playbook: k8n.cluster.verify
  vars:
    k8n_adopt: true

- name: Unlock the cluster
  ansible.builtin.import_playbook: k8n.cluster.__internal.unlock
  tags: [always]

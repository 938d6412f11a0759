---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Records a cluster that was created, changed or upgraded manually. Only a state on which the hosts and the inventory
# agree is recorded, so all of verify runs first.
- name: Verify the cluster and record it in the state file
  ansible.builtin.import_playbook: k8n.cluster.verify
  vars:
    k8n_adopt: true

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Of a cluster that was made, changed or upgraded by hand: what is written down is what its hosts and its inventory
# agree on, so all of verify comes first.
- name: Verify the cluster and record it in the state file
  ansible.builtin.import_playbook: k8n.cluster.verify
  vars:
    k8n_adopt: true

# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Once for all hosts: reading every host's variables on every host would be quadratic. By the inventory alone, since a
# fact of a host would else be a line in the hosts file of all others.
- name: Collect the addresses and names of the cluster's hosts
  k8n.cluster.cluster_names:
  register: __prepare_cluster
  run_once: true

# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Run once, because reading every host's variables on every host would be quadratic. Only inventory variables are used:
# otherwise one host's facts could write a line into /etc/hosts on all others.
- name: Collect the addresses and names of the cluster's hosts
  k8n.cluster.__internal.prepare.cluster_names:
  register: __prepare_cluster
  run_once: true

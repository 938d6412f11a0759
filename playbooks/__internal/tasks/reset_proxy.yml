---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Until its next boot, the host would otherwise forward Service addresses and NodePorts to pods that are gone.
- name: Delete the rules of kube-proxy and the network plugin
  k8n.cluster.__internal.guards.cluster_rules:
  # reset_dns.yml registers __k8n_kubelet.
  when: not __k8n_kubelet.stat.exists | default(true)

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Kubespray's reset flushes iptables and IPVS, but leaves the rules of kube-proxy's nftables mode. Until its next boot,
# the host would forward Service addresses and NodePorts to pods that are gone.
- name: Delete kube-proxy's nftables tables
  ansible.builtin.command:
    argv: [nft, delete, table, "{{ item }}", kube-proxy]
  loop: [ip, ip6]
  register: __k8n_table
  vars:
    __k8n_table: {}
  changed_when: __k8n_table.rc == 0
  # The command fails if the host has no nft or no such table.
  failed_when: false
  # reset_dns.yml registers __k8n_kubelet.
  when:
    - not __k8n_kubelet.stat.exists | default(true)
    - flush_iptables | default(true) | bool

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# By default, Kubespray's reset deletes all iptables rules and accepts all traffic. tasks/reset_proxy.yml deletes only
# those of the cluster.
- name: Keep the hosts' own firewall
  hosts: >-
    {{ 'all' if (_k8n_resets or k8n_playbook | default('cluster') in ['remove_node', 'reset'])
       and lookup('k8n.cluster.__internal.selected') else 'all:!all' }}
  gather_facts: false
  become: false
  strategy: linear
  tags: [always]
  vars:
    _k8n_resets: false
  tasks:
    - name: Turn flush_iptables off, unless it is set
      ansible.builtin.set_fact:
        flush_iptables: "{{ flush_iptables | default(false) }}"

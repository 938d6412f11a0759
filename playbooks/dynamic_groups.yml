---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Kubespray creates groups such as k8s_cluster only at run time, and group_vars/k8s_cluster applies only from then on.
# Our plays run earlier, so create the groups here. Unlike Kubespray's group_by, this includes the hosts outside
# --limit, whose variables we also read. If no group is missing, this play has no hosts.
- name: Create the groups that Kubespray creates
  hosts: "{{ 'all:localhost' if query('k8n.cluster.__internal.kubespray_groups') else 'all:!all' }}"
  gather_facts: false
  become: false
  any_errors_fatal: true
  strategy: linear
  tags: [always]
  tasks:
    - name: Add the hosts to their groups
      ansible.builtin.add_host:
        name: "{{ item.host }}"
        groups: "{{ item.groups }}"
      loop: "{{ query('k8n.cluster.__internal.kubespray_groups') }}"
      changed_when: false

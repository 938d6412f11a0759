# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Add the cluster's hosts to /etc/hosts
  become: true
  ansible.builtin.blockinfile:
    path: /etc/hosts
    marker: "# {mark} k8n.cluster.prepare: the other hosts of the cluster"
    block: |
      {% for line in __prepare_cluster.lines if line.split()[1] != inventory_hostname %}
      {{ line }}
      {% endfor %}
    create: true
    owner: root
    group: root
    mode: "0644"

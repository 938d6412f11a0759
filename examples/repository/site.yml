---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install the Kubernetes cluster, or apply the differences
  ansible.builtin.import_playbook: k8n.cluster.converge
  vars:
    k8n_auto_approve: true
  tags: [k8s]

- name: Configure the web servers
  hosts: web
  become: true
  tags: [web]
  roles: [motd]

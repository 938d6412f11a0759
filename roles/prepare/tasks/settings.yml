# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Add the other hosts to /etc/hosts
  ansible.builtin.include_tasks: cluster_hosts.yml
  when: prepare_cluster_hosts | bool

- name: Configure time synchronisation
  ansible.builtin.include_tasks: time_sync.yml
  when: prepare_time_sync | bool

- name: Configure the sshd connection limits
  ansible.builtin.include_tasks: sshd.yml
  when: prepare_sshd_max_sessions is not none or prepare_sshd_max_startups is not none

- name: Configure the firewall
  ansible.builtin.include_tasks: firewall.yml
  when: prepare_firewall != 'none'

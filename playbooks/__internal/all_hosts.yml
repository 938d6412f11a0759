---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Ansible continues without a host that has failed or become unreachable, unless the play has any_errors_fatal and the
# task does not ignore errors.
- name: Check that no host has dropped out
  hosts: >-
    {{ 'all:!all' if k8n_playbook | default('cluster') in ['facts', 'remove_node', 'reset']
       or not lookup('k8n.cluster.__internal.selected')
       else 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr' }}
  gather_facts: false
  become: false
  any_errors_fatal: true
  strategy: linear
  tags: [always]
  tasks:
    - name: Stop if a host has failed or is unreachable
      ansible.builtin.fail:
        msg: >-
          The run cannot continue without
          {{ ansible_play_hosts_all | difference(ansible_play_hosts) | sort | join(', ') }}.
          Ansible leaves a host out after an error on it, and also after an error on another host of its play that
          Kubespray has retried. Correct any error above that remains, then run the playbook again.
      when: ansible_play_hosts | length < ansible_play_hosts_all | length
      run_once: true

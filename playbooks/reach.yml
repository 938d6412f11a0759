---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

# Where the inventory has a host bastion, the defaults of Kubespray's roles send ssh through it. Ours run before them.
# What the user has set is stronger, as it is there. A play, and none of any host where there is no bastion: a task
# that is skipped costs each host a process.
- name: Configure SSH through the bastion, as Kubespray does
  hosts: >-
    {{ ['k8s_cluster', 'kube_control_plane', 'kube_node', 'etcd', 'calico_rr', k8n_hosts | default('k8s_cluster'),
        '!bastion' if 'bastion' in groups['all'] | default([]) else '!all'] }}
  gather_facts: false
  become: false
  # What is wrong with the bastion shows in the row of each host that is not reached.
  ignore_errors: true
  strategy: linear
  tags: [always, preflight, verify]
  tasks:
    - name: Route SSH through the bastion
      ansible.builtin.set_fact:
        ansible_ssh_common_args: "{{ lookup('k8n.cluster.kubespray_ssh_args') }}"
      when: ansible_ssh_common_args is undefined

    # snapshot fetches keys there, renew has a certificate signed, and the lock is kept there.
    - name: Also use the bastion for control plane and etcd hosts outside --limit
      ansible.builtin.set_fact:
        ansible_ssh_common_args: "{{ lookup('k8n.cluster.kubespray_ssh_args') }}"
      loop: "{{ groups['kube_control_plane'] | default([]) | union(groups['etcd'] | default([])) }}"
      delegate_to: "{{ item }}"
      delegate_facts: true
      run_once: true
      when: hostvars[item].ansible_ssh_common_args is undefined

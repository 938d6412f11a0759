---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

# If the inventory has a host named bastion, Kubespray's role defaults route SSH through it. Our plays run before those
# roles, so this play does the same. As in Kubespray, the user's own setting takes precedence.
# Without a bastion, the play matches no hosts, because even a skipped task costs one process per host.
- name: Configure SSH through the bastion, as Kubespray does
  hosts: >-
    {{ ['k8s_cluster', 'kube_control_plane', 'kube_node', 'etcd', 'calico_rr', k8n_hosts | default('k8s_cluster'),
        '!bastion' if 'bastion' in groups['all'] | default([]) else '!all'] }}
  gather_facts: false
  become: false
  # A problem with the bastion is reported for each host that cannot be reached.
  ignore_errors: true
  strategy: linear
  tags: [always, preflight, verify]
  tasks:
    - name: Route SSH through the bastion
      ansible.builtin.set_fact:
        ansible_ssh_common_args: "{{ lookup('k8n.cluster.kubespray_ssh_args') }}"
      when: ansible_ssh_common_args is undefined

    # Tasks are delegated to these hosts: snapshot fetches keys, renew signs certificates, and lock holds the lock.
    - name: Also use the bastion for control plane and etcd hosts outside --limit
      ansible.builtin.set_fact:
        ansible_ssh_common_args: "{{ lookup('k8n.cluster.kubespray_ssh_args') }}"
      loop: "{{ groups['kube_control_plane'] | default([]) | union(groups['etcd'] | default([])) }}"
      delegate_to: "{{ item }}"
      delegate_facts: true
      run_once: true
      when: hostvars[item].ansible_ssh_common_args is undefined

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# If the inventory has a host named bastion, Kubespray's role defaults route SSH through it. Our plays run before those
# roles, so this play does the same, but checks the bastion's host key. The user's own setting takes precedence.
# Without a bastion, the play matches no hosts, because even a skipped task costs one process per host.
- name: Configure SSH through the bastion, as Kubespray does
  hosts: >-
    {{ ['k8s_cluster', 'kube_control_plane', 'kube_node', 'etcd', 'calico_rr', k8n_hosts | default('k8s_cluster'),
        '!bastion' if 'bastion' in groups['all'] | default([]) else '!all']
       if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}
  gather_facts: false
  become: false
  # Ignore errors here. If the bastion does not work, later plays report each host behind it as unreachable.
  ignore_errors: true
  strategy: linear
  tags: [always, preflight, verify]
  vars:
    # Ansible names a control socket after the host's address only, which can be in use behind another bastion too.
    _k8n_sockets: >-
      {{ _k8n_configured if _k8n_configured != '~/.ansible/cp' else _k8n_configured ~ '/'
         ~ ([hostvars['bastion'].ansible_host, hostvars['bastion'].ansible_port | default(22)] | join(':')
            | hash('sha256'))[:8] }}
    _k8n_configured: >-
      {{ lookup('ansible.builtin.config', 'control_path_dir', plugin_type='connection', plugin_name='ssh') }}
  tasks:
    - name: Route SSH through the bastion
      ansible.builtin.set_fact:
        ansible_ssh_common_args: "{{ lookup('k8n.cluster.__internal.kubespray_ssh_args') }}"
        ansible_control_path_dir: "{{ _k8n_sockets }}"
      when: ansible_ssh_common_args is undefined

    # These hosts need the bastion even outside --limit, because the playbooks snapshot, renew and lock delegate tasks
    # to them.
    - name: Also use the bastion for control plane and etcd hosts outside --limit
      ansible.builtin.set_fact:
        ansible_ssh_common_args: "{{ lookup('k8n.cluster.__internal.kubespray_ssh_args') }}"
        ansible_control_path_dir: "{{ _k8n_sockets }}"
      loop: "{{ groups['kube_control_plane'] | default([]) | union(groups['etcd'] | default([])) }}"
      delegate_to: "{{ item }}"
      delegate_facts: true
      run_once: true
      when: hostvars[item].ansible_ssh_common_args is undefined

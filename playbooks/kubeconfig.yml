---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Issues or revokes a personal kubeconfig. The private key is created on the control node, and reaches no host.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Check the inventory
  hosts: "{{ 'all:localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  any_errors_fatal: true
  tasks:
    - name: Validate the inventory and the options
      k8n.cluster.__internal.preflight.inventory_check:
        all_hosts: true
      run_once: true

- name: Issue or revoke a personal kubeconfig
  hosts: "{{ 'kube_control_plane' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tasks:
    # One API server is enough. If there is none, the next task reports why.
    - name: List the roles and users
      k8n.cluster.__internal.users.user_access:
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"
      ignore_errors: true  # the next task picks a host that answered, or shows all errors
      ignore_unreachable: true
      register: __k8n_users

    - name: Check the options, and create the user's key
      k8n.cluster.__internal.users.personal_kubeconfig:
        listed: __k8n_users
      run_once: true
      register: __k8n_user

    - name: Change the user's access
      k8n.cluster.__internal.users.user_access:
        state: "{{ 'absent' if __k8n_user.revokes else 'present' }}"
        name: "{{ __k8n_user.name }}"
        role: "{{ __k8n_user.role }}"
        days: "{{ __k8n_user.days }}"
        request: "{{ __k8n_user.request }}"
        bin_dir: "{{ hostvars[__k8n_user.host].bin_dir | default(omit) }}"
        kube_config_dir: "{{ hostvars[__k8n_user.host].kube_config_dir | default(omit) }}"
      delegate_to: "{{ __k8n_user.host }}"
      delegate_facts: true
      run_once: true
      register: __k8n_signed

    - name: Write the kubeconfig, or report the revocation
      k8n.cluster.__internal.users.personal_kubeconfig:
        listed: __k8n_users
        signed: __k8n_signed
      when: not ansible_check_mode
      run_once: true

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# As in init, this runs on this machine with Ansible's own Python, overriding any inventory variables for localhost.
- name: Set up the cluster directory
  hosts: "{{ 'localhost' if lookup('k8n.cluster.__internal.selected', limit=false) else 'all:!all' }}"
  connection: local
  gather_facts: false
  become: false
  tags: [always]
  vars: &local
    ansible_connection: local
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    # Whether to create the cluster directory and test the SSH login first, before the first installation of Kubespray,
    # which takes minutes. Not with init_overwrite, because that may name files that are copied from Kubespray's sample
    # inventory.
    _k8n_hosts_first: >-
      {{ __k8n_up.controller and __k8n_up.new and not ansible_check_mode and not init_overwrite | default([]) }}
  tasks:
    - name: Determine the cluster directory and the steps to run
      k8n.cluster.__internal.setup.cluster_up:
        path: "{{ k8n_dir | default('') }}"
        nodes: "{{ k8n_nodes | default([]) }}"
        kubespray_version: "{{ kubespray_version | default('') }}"
        python: "{{ controller_python | default('') }}"
        download_python: "{{ controller_download_python | default(false) }}"
      register: __k8n_up

    - name: Set up Kubespray on the control node
      ansible.builtin.include_role:
        name: k8n.cluster.controller
        apply:
          tags: [always]
      vars: &controller
        controller_dir: "{{ __k8n_up.path }}"
        controller_kubespray_version: "{{ kubespray_version | default('') }}"
        controller_kubespray_source: "{{ k8n_kubespray_source | default('') }}"
        controller_ara: "{{ k8n_ara | default(false) }}"
        controller_download_python: "{{ __k8n_up.download_python }}"
      when: __k8n_up.controller is truthy and not _k8n_hosts_first

    - name: Create or update the cluster directory
      ansible.builtin.import_role:
        name: k8n.cluster.init
      vars:
        init_dir: "{{ __k8n_up.path }}"
        init_nodes: "{{ __k8n_up.nodes }}"
        init_control_plane: "{{ k8n_control_plane | default([]) }}"
        init_etcd: "{{ k8n_etcd | default([]) }}"
        init_workers: "{{ k8n_workers | default([]) }}"
        init_api_address: "{{ k8n_api_address | default('') }}"
        init_profile: "{{ k8n_profile | default('') }}"
        init_naming: "{{ k8n_naming | default('') }}"
        init_zones: "{{ k8n_zones | default([]) }}"
        init_user: "{{ k8n_user | default('') }}"
        init_port: "{{ k8n_port | default([]) }}"
        init_jump_host: "{{ k8n_jump_host | default('') }}"
        init_kubespray_version: "{{ kubespray_version | default('') }}"
        init_kubespray_source: "{{ k8n_kubespray_source | default('') }}"
        init_trust_host_keys: "{{ k8n_trust_host_keys | default(false) }}"
        init_known_hosts: "{{ k8n_known_hosts | default('') }}"
        init_ara: "{{ false if _k8n_hosts_first else k8n_ara | default(false) }}"
        init_goes_on: true
        _init_without_sample: "{{ _k8n_hosts_first }}"

# This is a separate play because first_login starts another ansible-playbook, which inherits the play's variables.
# Those of the play above would make it connect locally to every host.
- name: Check the access to the hosts
  hosts: "{{ 'localhost' if lookup('k8n.cluster.__internal.selected', limit=false) else 'all:!all' }}"
  strategy: linear
  connection: local
  gather_facts: false
  become: false
  tags: [always]
  tasks:
    - name: Test the SSH login
      k8n.cluster.__internal.setup.first_login:
        path: "{{ __k8n_up.path }}"

- name: Complete a new cluster directory
  hosts: "{{ 'localhost' if lookup('k8n.cluster.__internal.selected', limit=false) else 'all:!all' }}"
  connection: local
  gather_facts: false
  become: false
  tags: [always]
  vars: *local
  tasks:
    - name: Install Kubespray for the new cluster
      ansible.builtin.include_role:
        name: k8n.cluster.controller
        apply:
          tags: [always]
      vars: *controller
      when: _k8n_hosts_first is truthy

    - name: Add Kubespray's sample to the cluster directory
      ansible.builtin.include_role:
        name: k8n.cluster.init
        apply:
          tags: [always]
      vars:
        init_dir: "{{ __k8n_up.path }}"
        init_kubespray_source: "{{ k8n_kubespray_source | default('') }}"
        init_ara: "{{ k8n_ara | default(false) }}"
        init_goes_on: true
      when: _k8n_hosts_first is truthy

# The deployment runs in a new ansible-playbook process, because Ansible reads ansible.cfg, the inventory and group_vars
# only at startup. That process inherits this play's variables, so the play must not define any.
- name: Deploy the cluster
  hosts: "{{ 'localhost' if lookup('k8n.cluster.__internal.selected', limit=false) else 'all:!all' }}"
  strategy: linear
  connection: local
  gather_facts: false
  become: false
  tags: [always]
  tasks:
    - name: Show the next command
      ansible.builtin.debug:
        msg: >-
          {{ 'Without check mode, the next command would be:' if ansible_check_mode else 'Continuing with:' }}
          {{ __k8n_up.command }}

    - name: Run site.yml of the cluster directory
      k8n.cluster.__internal.setup.cluster_site:
        path: "{{ __k8n_up.path }}"
      register: k8n_up_result

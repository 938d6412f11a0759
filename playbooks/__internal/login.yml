---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The first_login action runs this playbook in a separate ansible-playbook process, to test SSH access to a new
# cluster's hosts.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Log in to the hosts
  hosts: k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr
  gather_facts: false
  become: false
  # Continue on errors, so that first_login can report the failures of all hosts together.
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tags: [always]
  vars:
    # first_login passes this with -e. The empty default is a play variable rather than a default() filter, because a
    # play variable outranks any fact of the same name that an untrusted host returns.
    _k8n_answers: ""
  tasks:
    - name: Run a command
      ansible.builtin.raw: "true"
      changed_when: false
      timeout: 90
      register: __k8n_login

    - name: Note the result
      ansible.builtin.set_fact:
        __k8n_answer:
          address: "{{ ansible_host | default(inventory_hostname) }}"
          user: "{{ ansible_user | default('', true) }}"
          key_file: "{{ ansible_ssh_private_key_file | default('', true) }}"
          error: "{{ _k8n_error if __k8n_login is unreachable or 'sshpass' in _k8n_error else '' }}"
          ran: "{{ __k8n_login.rc | default(1) == 0 }}"
      vars:
        _k8n_error: "{{ __k8n_login.msg | default('') }}"

    - name: Pass the results to the parent run
      ansible.builtin.copy:
        content: "{{ ansible_play_hosts_all | map('extract', hostvars, '__k8n_answer') | list | to_json }}"
        dest: "{{ _k8n_answers }}"
        mode: "0600"
      delegate_to: localhost
      run_once: true
      vars:
        ansible_connection: local
        ansible_become: false
        ansible_python_interpreter: "{{ ansible_playbook_python }}"

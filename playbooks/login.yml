---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The first_login action runs this playbook in a separate ansible-playbook process, to test SSH access to a new
# cluster's hosts.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.reach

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
    # The variables to report. first_login passes this with -e too.
    _k8n_variables: []
  tasks:
    - name: Read the DNS servers and the versions of the kernel and nft
      ansible.builtin.raw: >-
        uname -sr; env PATH=/usr/sbin:/sbin:/usr/bin:/bin nft --version;
        test -e /etc/systemd/system/kubelet.service && echo k8n-has-kubelet;
        grep -s ^nameserver /etc/resolv.conf;
        grep -qs '^nameserver.*127.0.0.53' /etc/resolv.conf && grep -s ^nameserver /run/systemd/resolve/resolv.conf;
        true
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
          output: "{{ __k8n_login.stdout | default('') }}"
          ran: "{{ __k8n_login.rc | default(1) == 0 }}"
          has_dns_settings: >-
            {{ upstream_dns_servers is defined or nameservers is defined or kube_resolv_conf is defined
               or disable_host_nameservers | default(false) | bool
               or dns_mode | default('coredns') is not match('coredns')
               or resolvconf_mode | default('host_resolvconf') != 'host_resolvconf' }}
          cluster_dns: ["{{ nodelocaldns_ip | default('') }}", "{{ kube_service_addresses | default('') }}"]
          is_node: "{{ 'k8s_cluster' in group_names }}"
          variables: >-
            {{ dict(_k8n_set | zip(query('ansible.builtin.vars', *_k8n_set, default='unknown')
                                   | map('default', 'unknown') | map('string'))) }}
      vars:
        _k8n_set: "{{ query('ansible.builtin.varnames', '.') | intersect(_k8n_variables) | sort }}"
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

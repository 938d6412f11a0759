---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes the choices of a first installation, and writes them beside the inventory. Needs neither Python nor sudo.
- name: Choose the settings of a new cluster
  hosts: >-
    {{ 'all:!all' if lookup('k8n.cluster.__internal.recorded') or not lookup('k8n.cluster.__internal.selected')
       or _k8n_choices_retry and not groups['_k8n_undecided'] | default([])
       else 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr' }}
  gather_facts: false
  become: false
  any_errors_fatal: true
  strategy: linear
  tags: [always]
  vars:
    _k8n_choices_retry: false
  tasks:
    - name: Read the DNS servers, the distribution and the versions of the kernel and nft
      ansible.builtin.raw: >-
        uname -sr; env PATH=/usr/sbin:/sbin:/usr/bin:/bin nft --version;
        test -e /etc/systemd/system/kubelet.service && echo k8n-has-kubelet;
        grep -s ^ID= /etc/os-release;
        grep -s ^nameserver /etc/resolv.conf;
        grep -qs '^nameserver.*127.0.0.53' /etc/resolv.conf && grep -s ^nameserver /run/systemd/resolve/resolv.conf
        && echo k8n-has-resolved-stub;
        true
      vars:
        ansible_become: false
      changed_when: false
      check_mode: false
      # Preflight diagnoses a host that fails here. The second import of this play then requires its answer.
      ignore_errors: true
      ignore_unreachable: true
      timeout: 90
      register: __k8n_blank

    - name: Choose and record the settings
      k8n.cluster.__internal.setup.first_choices:
        probes: __k8n_blank
        required: "{{ _k8n_choices_retry }}"
      run_once: true
      register: __k8n_chosen

    # Ansible has already listed the variable files. Facts would not count as settings of the cluster.
    - name: Use them in this run
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: "{{ omit if __k8n_chosen.decided else '_k8n_undecided' }}"
        upstream_dns_servers: "{{ __k8n_chosen.variables.upstream_dns_servers | default(omit) }}"
        kube_resolv_conf: "{{ __k8n_chosen.variables.kube_resolv_conf | default(omit) }}"
        kube_proxy_mode: "{{ __k8n_chosen.variables.kube_proxy_mode | default(omit) }}"
        kube_encrypt_secret_data: "{{ __k8n_chosen.variables.kube_encrypt_secret_data | default(omit) }}"
      loop: "{{ ansible_play_hosts_all if __k8n_chosen.variables or not __k8n_chosen.decided else [] }}"
      changed_when: false

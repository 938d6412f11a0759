---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Steps of k8n.cluster.restore, which passes k8n_rebuild: the snapshot, and the hosts of each play.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.reach

# Kubespray and kubeadm reuse these files, and issue all other certificates from them.
- name: Install the CAs and keys
  hosts: "{{ (k8n_rebuild | default({})).seed | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  vars:
    # A fact of a host would override default().
    k8n_rebuild: {}
    _k8n_by_kubeadm: "{{ etcd_deployment_type | default('host') == 'kubeadm' }}"
    _k8n_kubernetes: "{{ kube_cert_dir | default(kube_config_dir | default('/etc/kubernetes') ~ '/ssl') }}"
    _k8n_etcd: >-
      {{ _k8n_kubernetes ~ '/etcd' if _k8n_by_kubeadm | bool
         else etcd_cert_dir | default(etcd_config_dir | default('/etc/ssl/etcd') ~ '/ssl') }}
  tasks:
    - name: Decrypt and verify the snapshot
      k8n.cluster.snapshot_store:
        state: opened
        name: "{{ k8n_rebuild.snapshot }}"
      run_once: true
      register: __k8n_opened

    - name: Install the Kubernetes keys
      ansible.builtin.copy:
        src: "{{ item }}"
        dest: "{{ _k8n_kubernetes }}/"
        mode: "{{ '0644' if item is search('[.]crt$') else '0600' }}"
        directory_mode: "0755"
        decrypt: false
      loop: "{{ __k8n_opened.files.kubernetes }}"
      diff: false
      when: "'kube_control_plane' in group_names"

    - name: Install the etcd CA
      ansible.builtin.copy:
        src: "{{ item }}"
        dest: "{{ _k8n_etcd }}/"
        mode: "{{ '0600' if 'key' in item | basename else '0644' }}"
        directory_mode: "0755"
        decrypt: false
      loop: "{{ __k8n_opened.files.etcd }}"
      diff: false
      when: _k8n_by_kubeadm | bool or 'etcd' in group_names

# Kubespray cannot start a blank member that the others still remember.
- name: Stop the remaining etcd members and move their data aside
  hosts: "{{ (k8n_rebuild | default({})).empty | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tasks:
    - name: Stop the etcd members
      k8n.cluster.etcd_recovery:
        state: stopped
        bin_dir: "{{ bin_dir | default(omit) }}"

    - name: Move the etcd data aside
      k8n.cluster.etcd_recovery:
        state: empty
        bin_dir: "{{ bin_dir | default(omit) }}"

- name: Keep the workers from connecting until etcd is restored
  hosts: "{{ (k8n_rebuild | default({})).stop | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tasks:
    # The systemd module fails on a blank host, which has no such unit.
    - name: Stop the kubelet if it is installed
      ansible.builtin.command:
        argv: [systemctl, stop, kubelet]  # noqa: command-instead-of-module
        removes: /etc/systemd/system/kubelet.service

- name: Connect the kubelets to the restored API
  hosts: "{{ (k8n_rebuild | default({})).restart | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  tasks:
    # The systemd module fails on a blank host, which has no such unit.
    - name: Restart the kubelet if it is installed
      ansible.builtin.command:
        argv: [systemctl, restart, kubelet]  # noqa: command-instead-of-module
        removes: /etc/systemd/system/kubelet.service

# kubeadm join refuses a host whose Node is Ready, as it is in the snapshot.
- name: Let the other control plane hosts join again
  hosts: "{{ (k8n_rebuild | default({})).wait | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  vars:
    _k8n_joining: >-
      {{ groups['kube_control_plane'][1:]
         + groups['kube_control_plane'][1:] | map('extract', hostvars) | selectattr('kube_override_hostname', 'defined')
           | map(attribute='kube_override_hostname') | list }}
  tasks:
    - name: Wait until the old control plane nodes are NotReady
      ansible.builtin.command:
        argv:
          - "{{ bin_dir | default('/usr/local/bin') }}/kubectl"
          - "--kubeconfig={{ kube_config_dir | default('/etc/kubernetes') }}/admin.conf"
          - --request-timeout=20s
          - get
          - nodes
          - --selector=node-role.kubernetes.io/control-plane
          - --no-headers
      environment: {https_proxy: "", HTTPS_PROXY: ""}
      changed_when: false
      register: __k8n_nodes
      until:
        - __k8n_nodes.rc == 0
        - __k8n_nodes.stdout | regex_findall('(?m)^([^ ]+) +Ready') | intersect(_k8n_joining) | length == 0
      retries: 60
      delay: 10

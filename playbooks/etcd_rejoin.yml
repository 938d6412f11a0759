---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A step of apply, which gives k8n_rejoin: the hosts of the members that have lost their data.
- name: Reach the hosts
  ansible.builtin.import_playbook: k8n.cluster.reach

- name: Give members of etcd the data of the others
  hosts: "{{ (k8n_rejoin | default({})).members | default('localhost') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  module_defaults:
    k8n.cluster.etcd_recovery:
      bin_dir: "{{ bin_dir | default('/usr/local/bin') }}"
      kube_config_dir: "{{ kube_config_dir | default('/etc/kubernetes') }}"
      kube_cert_dir: "{{ kube_cert_dir | default(kube_config_dir | default('/etc/kubernetes') ~ '/ssl') }}"
  vars:
    # Where it was left out. Not with default(), since a fact of a host beats that.
    k8n_rejoin: {}
    _k8n_step: "{{ k8n_rejoin }}"
    _k8n_peers: "{{ __k8n_others.results | selectattr('peer_url', 'defined') | map(attribute='peer_url') | list }}"
  tasks:
    - name: Know what was planned
      ansible.builtin.import_tasks: tasks/step.yml

    - name: Find the other members of kubeadm-managed etcd
      k8n.cluster.etcd_recovery:
        state: checked
        required_bytes: 0
        bin_dir: "{{ hostvars[item].bin_dir | default('/usr/local/bin') }}"
        kube_config_dir: "{{ hostvars[item].kube_config_dir | default('/etc/kubernetes') }}"
      loop: "{{ groups['kube_control_plane'] }}"
      delegate_to: "{{ item }}"
      delegate_facts: true
      when: hostvars[item].etcd_deployment_type | default('host') == 'kubeadm'
      register: __k8n_others

    # All of them first: etcd lets nobody join while a member is silent.
    - name: Take them out of etcd
      k8n.cluster.etcd_recovery:
        state: left
        peers: "{{ _k8n_peers }}"
      throttle: 1

    - name: Let them join, one after another
      k8n.cluster.etcd_recovery:
        state: joined
        peers: "{{ _k8n_peers }}"
      throttle: 1

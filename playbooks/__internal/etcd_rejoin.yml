---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Rejoins etcd members that have lost their data. Only apply runs this playbook, and passes their hosts in _k8n_rejoin.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Rejoin etcd members that lost their data
  hosts: "{{ (_k8n_rejoin | default({})).members | default('localhost') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  module_defaults:
    k8n.cluster.__internal.backup.etcd_recovery:
      bin_dir: "{{ bin_dir | default('/usr/local/bin') }}"
      kube_config_dir: "{{ kube_config_dir | default('/etc/kubernetes') }}"
      kube_cert_dir: "{{ kube_cert_dir | default(kube_config_dir | default('/etc/kubernetes') ~ '/ssl') }}"
  vars:
    # The value if apply did not pass _k8n_rejoin. It is a play variable rather than a default() filter, because a play
    # variable outranks any fact of the same name that an untrusted host returns.
    _k8n_rejoin: {}
    _k8n_step: "{{ _k8n_rejoin }}"
    _k8n_peers: "{{ __k8n_others.results | selectattr('peer_url', 'defined') | map(attribute='peer_url') | list }}"
  tasks:
    - name: Check that this step was planned
      ansible.builtin.import_tasks: tasks/step.yml

    - name: Find the other members of kubeadm-managed etcd
      k8n.cluster.__internal.backup.etcd_recovery:
        state: checked
        required_bytes: 0
        bin_dir: "{{ hostvars[item].bin_dir | default('/usr/local/bin') }}"
        kube_config_dir: "{{ hostvars[item].kube_config_dir | default('/etc/kubernetes') }}"
      loop: "{{ groups['kube_control_plane'] }}"
      delegate_to: "{{ item }}"
      delegate_facts: true
      when: hostvars[item].etcd_deployment_type | default('host') == 'kubeadm'
      register: __k8n_others

    # Remove all members without data before adding any back: etcd accepts no new member while an existing one is not
    # responding.
    - name: Remove the members without data from the etcd cluster
      k8n.cluster.__internal.backup.etcd_recovery:
        state: left
        peers: "{{ _k8n_peers }}"
      throttle: 1

    - name: Rejoin the etcd members one at a time
      k8n.cluster.__internal.backup.etcd_recovery:
        state: joined
        peers: "{{ _k8n_peers }}"
      throttle: 1

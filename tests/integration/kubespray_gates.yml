---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs Kubespray's unmodified checks: validate_inventory, then those of preinstall on every host. Use --tags asserts,
# which selects preinstall's checks and skips the tasks that change hosts.
- name: Kubespray's version check, groups and validate_inventory
  ansible.builtin.import_playbook: kubernetes_sigs.kubespray.boilerplate

# All inventory hosts are addresses of one real host, so the facts are gathered only once.
- name: Facts
  hosts: k8s_cluster:etcd:calico_rr
  gather_facts: false
  tags: [asserts]
  tasks:
    - name: Gather facts once
      ansible.builtin.setup:
        gather_subset: [min, network, hardware]
        # Only the facts that the checks read: copying all facts to 200 hosts takes minutes.
        filter: [ansible_all_ipv*, ansible_default_ipv*, ansible_distribution, ansible_kernel, ansible_memtotal_mb,
                 ansible_os_family, ansible_service_mgr]
      run_once: true
      register: __gates_facts

    - name: Give them to every host
      ansible.builtin.set_fact: "{{ __gates_facts.ansible_facts }}"

- name: Kubespray's preinstall checks
  hosts: k8s_cluster:etcd:calico_rr
  gather_facts: false
  become: true
  any_errors_fatal: true
  roles:
    - role: kubernetes_sigs.kubespray.network_facts
      tags: [asserts]
    - role: kubernetes_sigs.kubespray.kubernetes.preinstall

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs this collection's audit, which predicts the results of Kubespray's assertions, and then the unmodified assertions
# themselves, on the same hosts and variables. Kubespray's roles are called directly, because a full run spends a long
# time installing software between its assertions.
- name: One connection
  hosts: all[0]
  gather_facts: false
  tasks:
    # Open one SSH connection first. All inventory hosts are the same machine and share it, and opening several at once
    # is sometimes refused.
    - name: Make it
      ansible.builtin.ping:

- name: Facts
  hosts: k8s_cluster:etcd:calico_rr
  gather_facts: false
  become: true
  tasks:
    - name: Gather those that Kubespray gathers
      ansible.builtin.setup:
        gather_subset: ["!all", network, hardware]

    # Override facts with values that the single lab host cannot really have. `cacheable` makes them appear in
    # ansible_facts too.
    - name: Facts of a host that the lab cannot have
      ansible.builtin.set_fact:
        "{{ item.key }}": "{{ item.value }}"
        cacheable: true
      loop: "{{ gate_facts | default({}) | dict2items }}"

    - name: Read and evaluate Kubespray's own checks
      k8n.cluster.__internal.kubespray.kubespray_assertions:
      register: plan
      run_once: true

    - name: Run Kubespray's command-based checks
      k8n.cluster.__internal.kubespray.kubespray_commands:
        requests: "{{ plan.requests[inventory_hostname] }}"
      register: commands
      when: inventory_hostname in plan.requests

    - name: Evaluate Kubespray's own checks
      k8n.cluster.__internal.kubespray.kubespray_assertions:
        measured: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'commands'))) }}"
      register: audit
      run_once: true

    - name: Keep what the audit says
      ansible.builtin.copy:
        content: "{{ audit.gates | to_json }}"
        dest: "{{ gate_audit }}"
        mode: "0600"
      delegate_to: localhost
      become: false
      run_once: true

- name: Kubespray's version check, groups and validate_inventory
  ansible.builtin.import_playbook: kubernetes_sigs.kubespray.boilerplate

# Run Kubespray's adduser role once, before the preinstall role that depends on it. All inventory hosts are the same
# machine, so parallel runs would compete for the lock on /etc/passwd.
- name: The user that Kubespray makes on each host
  hosts: all[0]
  gather_facts: false
  become: true
  tasks:
    - name: Make it
      ansible.builtin.import_role:
        name: kubernetes_sigs.kubespray.adduser
      vars:
        user: "{{ addusers.kube }}"

- name: Kubespray's other checks
  hosts: k8s_cluster:etcd:calico_rr
  gather_facts: false
  become: true
  roles:
    - role: kubernetes_sigs.kubespray.kubespray_defaults
  tasks:
    - name: Addresses
      ansible.builtin.import_role:
        name: kubernetes_sigs.kubespray.network_facts

    - name: Checks of preinstall
      ansible.builtin.import_role:
        name: kubernetes_sigs.kubespray.kubernetes.preinstall
        tasks_from: 0040-verify-settings.yml

    - name: Checks of calico
      ansible.builtin.include_role:
        name: kubernetes_sigs.kubespray.network_plugin.calico
        tasks_from: check
      when: kube_network_plugin == 'calico'

    - name: Checks of cilium
      ansible.builtin.include_role:
        name: kubernetes_sigs.kubespray.network_plugin.cilium
        tasks_from: check
      when: kube_network_plugin == 'cilium'

    # Include only the task file, because the role has a dependency that installs software first.
    - name: Checks of flannel
      ansible.builtin.include_tasks: "{{ gate_kubespray }}/roles/network_plugin/flannel/tasks/main.yml"
      when: kube_network_plugin == 'flannel'

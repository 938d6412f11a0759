---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A step of apply, which gives k8n_leave. Kubespray takes a member out of etcd only together with its whole host.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.reach

- name: Remove an etcd member through a remaining member
  hosts: "{{ (k8n_leave | default({})).through | default('localhost') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    # Where it was left out. Not with default(), since a fact of a host beats that.
    k8n_leave: {}
  tasks:
    - name: Require the name of the member to remove
      ansible.builtin.import_tasks: tasks/step.yml
      vars:
        _k8n_step: "{{ k8n_leave }}"

    - name: Remove the member from the etcd cluster
      k8n.cluster.etcd_removal:
        member: "{{ k8n_leave.member }}"
        bin_dir: "{{ bin_dir | default(omit) }}"

# Only where the host stays what it is besides. What is left would keep it from being a member again.
- name: Clean up the host of the removed etcd member
  hosts: "{{ (k8n_leave | default({})).host | default('all:!all', true) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Stop etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped
        enabled: false

    - name: Delete the etcd service, configuration and data
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop:
        - /etc/systemd/system/etcd.service
        - /etc/etcd.env
        # The folder itself may be a disk of its own.
        - "{{ etcd_data_dir | default('/var/lib/etcd') }}/member"

    - name: Reload systemd
      ansible.builtin.systemd_service:
        daemon_reload: true

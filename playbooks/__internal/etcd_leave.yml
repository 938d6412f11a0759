---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Removes the etcd member that apply names in _k8n_leave. Kubespray is not used, because it can remove a member only by
# removing its whole host.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Remove an etcd member through a remaining member
  hosts: "{{ (_k8n_leave | default({})).through | default('localhost') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    # The value if apply did not pass _k8n_leave. It is a play variable rather than a default() filter, because a play
    # variable outranks any fact of the same name that an untrusted host returns.
    _k8n_leave: {}
  tasks:
    - name: Require the name of the member to remove
      ansible.builtin.import_tasks: tasks/step.yml
      vars:
        _k8n_step: "{{ _k8n_leave }}"

    - name: Remove the member from the etcd cluster
      k8n.cluster.__internal.changes.etcd_removal:
        member: "{{ _k8n_leave.member }}"
        bin_dir: "{{ bin_dir | default(omit) }}"

# Runs only if the removed member's host stays in the cluster in another role. It deletes etcd's files, which would
# prevent the host from joining etcd again later.
- name: Clean up the host of the removed etcd member
  hosts: "{{ (_k8n_leave | default({})).host | default('all:!all', true) }}"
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
        # Keep the data directory itself, which may be a mount point.
        - "{{ etcd_data_dir | default('/var/lib/etcd') }}/member"

    - name: Reload systemd
      ansible.builtin.systemd_service:
        daemon_reload: true

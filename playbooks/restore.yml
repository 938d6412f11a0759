---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the command line and the installed Kubespray
  ansible.builtin.import_playbook: k8n.cluster.__internal.check_kubespray
  vars:
    _k8n_operation: restore

- name: Open the snapshot
  hosts: "{{ 'all:localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  any_errors_fatal: true
  strategy: linear
  vars:
    _k8n_snapshot: "{{ hostvars['localhost'].k8n_snapshot | default('') }}"
  tasks:
    - name: Require a snapshot
      ansible.builtin.fail:
        msg: "No snapshot was named. Add: -e k8n_snapshot=FILE"
      when: not _k8n_snapshot
      run_once: true

    - name: Require all hosts
      ansible.builtin.fail:
        msg: A restore applies to the whole cluster. Remove --limit.
      when: ansible_limit is defined
      run_once: true

    - name: Decrypt and verify the snapshot
      k8n.cluster.__internal.backup.snapshot_store:
        state: opened
        name: "{{ _k8n_snapshot }}"
      run_once: true
      register: __k8n_opened

- name: Configure SSH access and lock the cluster
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach_and_lock
  vars:
    _k8n_mixed_hosts: true

- name: Inspect the hosts
  hosts: k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr
  gather_facts: false
  become: true
  # The next play reports any required host that could not be inspected.
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tasks:
    - name: Detect the installed etcd and control plane
      ansible.builtin.import_tasks: __internal/tasks/installed.yml
      vars:
        _k8n_read_data: true

- name: Restore the cluster
  hosts: "{{ 'all:localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  any_errors_fatal: true
  strategy: linear
  tasks:
    - name: Read Kubespray's settings
      k8n.cluster.__internal.kubespray.kubespray_settings:
      run_once: true
      register: __k8n_settings

    - name: Confirm and run the steps
      k8n.cluster.__internal.backup.cluster_restore:
        snapshot: __k8n_opened
        probes: __k8n_installed
        settings: __k8n_settings
      run_once: true

    - name: Take a snapshot of the changed cluster
      k8n.cluster.__internal.backup.closing_snapshot:
        operation: restore
        force: true
        # Do not delete old snapshots, because the user may still want to restore a different one.
        rotate: false
      run_once: true

- name: Unlock the cluster
  ansible.builtin.import_playbook: k8n.cluster.__internal.unlock

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Finds the cause of a failed change, or undoes it. The extra variable _k8n_change names the hosts of each play.
# One host must not stop the others, so errors are ignored: the parent run sees which reports are missing.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Find the cause of the failure
  hosts: "{{ _k8n_change.inspected | default('all:!all', true) }}"
  gather_facts: false
  become: true
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tags: [always]
  vars: &variables
    _k8n_change: {}
    _k8n_core: "{{ groups['kube_control_plane'] | default([]) + groups['etcd'] | default([]) }}"
    _k8n_restored: "{{ _k8n_change.restored | default([]) }}"
  tasks:
    - name: Read the errors of the components that are down
      k8n.cluster.__internal.rollback.change_step:
        step: inspect

    - name: Compare the files with their copies
      k8n.cluster.__internal.rollback.change_step:
        step: difference
      when: inventory_hostname in _k8n_change.shown

- name: Roll back the control plane and etcd, one host at a time
  hosts: "{{ _k8n_restored | select('in', _k8n_core) | list | default('all:!all', true) }}"
  serial: 1
  gather_facts: false
  become: true
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tags: [always]
  vars: *variables
  tasks:
    - &restore
      name: Restore the files, and restart the components
      k8n.cluster.__internal.rollback.change_step:
        step: restore_files

- name: Roll back the workers
  hosts: "{{ _k8n_restored | reject('in', _k8n_core) | list | default('all:!all', true) }}"
  gather_facts: false
  become: true
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tags: [always]
  vars: *variables
  tasks:
    - *restore

- name: Roll back the API objects
  hosts: "{{ _k8n_change.with_objects | default('all:!all', true) }}"
  serial: 1
  gather_facts: false
  become: true
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tags: [always]
  vars: *variables
  tasks:
    - name: Restore the objects through this API server, unless another has done so
      k8n.cluster.__internal.rollback.change_step:
        step: restore_objects

- name: Check the cluster after the rollback
  ansible.builtin.import_playbook: gate.yml

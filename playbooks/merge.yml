---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

- name: Check the inventory
  hosts: "{{ 'all:localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  any_errors_fatal: true
  tags: [always, preflight, verify]
  tasks:
    - name: Validate the inventory and the host selection
      ansible.builtin.import_tasks: __internal/tasks/inventory.yml

    - name: Read the batch reports
      k8n.cluster.__internal.batches.batch_reports:
        # Read the variable from localhost, so that a fact returned by an untrusted host cannot override the directory.
        src: "{{ hostvars['localhost'].k8n_batches_dir | default('batches') }}"
      register: __k8n_parts
      run_once: true

    # Copy these small values out of __k8n_parts, which also has the results of every host. Templating any part of that
    # variable would process all of it, which is slow.
    - name: Determine which playbook the batches ran
      ansible.builtin.set_fact:
        __k8n_batches:
          playbook: "{{ __k8n_parts.playbook }}"
          started: "{{ __k8n_parts.started }}"
          asked_since: "{{ __k8n_parts.asked_since }}"
          left_out: "{{ __k8n_parts.left_out }}"
      run_once: true

- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

# Only one of the next three plays has hosts, depending on whether the batches ran preflight, verify or audit.
# This play prints the preflight report from the results that the batches collected.
- name: Merge the batches into one report
  hosts: >-
    {{ k8n_hosts | default('k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr')
       if (hostvars['localhost'].__k8n_batches | default({})).playbook | default('') == 'k8n.cluster.preflight'
       else 'all:!all' }}
  gather_facts: false
  become: false
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tags: [always, preflight]
  tasks:
    - name: Load the check settings
      ansible.builtin.import_tasks: __internal/tasks/wanted.yml

    - name: Report the findings
      ansible.builtin.import_tasks: __internal/tasks/report.yml
      vars:
        _k8n_fixed_by_prepare: {}
        _k8n_probes: __k8n_parts.probes
        _k8n_started: "{{ hostvars['localhost'].__k8n_batches.started }}"

# If the batches ran verify, prints its report from the results that they collected.
- name: Verify that the cluster matches the inventory
  hosts: >-
    {{ 'all:localhost'
       if (hostvars['localhost'].__k8n_batches | default({})).playbook | default('') == 'k8n.cluster.verify'
       else 'all:!all' }}
  gather_facts: false
  become: false
  strategy: linear
  tags: [always, verify]
  vars:
    k8n_verify_after_deploy: false
    k8n_verify_after_step: false
    k8n_adopt: false
    _k8n_reinstalled: []
    _k8n_take_all: "{{ k8n_adopt | bool and not k8n_verify_after_step | bool }}"
    _k8n_cluster: >-
      {{ query('ansible.builtin.inventory_hostnames', 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr') }}
    _k8n_hosts: "{{ groups['all'] | select('in', _k8n_cluster) | list }}"
    _k8n_probes: __k8n_parts.probes
    _k8n_states: __k8n_parts.states
    _k8n_workload: __k8n_parts.workload
    _k8n_left_out: "{{ hostvars['localhost'].__k8n_batches.left_out }}"
    _k8n_started: "{{ hostvars['localhost'].__k8n_batches.started }}"
    _k8n_asked_since: "{{ hostvars['localhost'].__k8n_batches.asked_since }}"
  tasks:
    - name: Evaluate the host results
      ansible.builtin.import_tasks: __internal/tasks/judge.yml

# If the batches ran audit, evaluates Kubespray's checks from the results that they collected. The hosts' facts come
# from the fact cache that all batches share.
- name: Collect the inputs of Kubespray's own checks
  hosts: >-
    {{ 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr'
       if (hostvars['localhost'].__k8n_batches | default({})).playbook | default('') == 'k8n.cluster.audit'
       else 'all:!all' }}
  gather_facts: false
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tags: [always]
  vars:
    _k8n_audited: ""
    __k8n_preflight: {}
  tasks:
    - name: Evaluate the host results
      ansible.builtin.import_tasks: __internal/tasks/decide.yml
      vars:
        _k8n_measured: __k8n_parts.commands
        _k8n_unmeasured: ""

- name: Check that all batches are complete
  hosts: "{{ 'localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  tags: [always, preflight, verify]
  tasks:
    - name: Stop if any host has no result
      ansible.builtin.fail:
        msg: Some hosts were not checked. The missing batches and their commands are listed above the report.
      when: __k8n_batches.left_out | length > 0

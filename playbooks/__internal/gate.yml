---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The checks of verify on the hosts in _k8n_change.gated. The parent run compares the findings with the earlier ones.
- name: Check that the hosts are healthy
  hosts: "{{ _k8n_change.gated | default('all:!all', true) }}"
  gather_facts: false
  become: true
  # A host that cannot be inspected becomes a finding.
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tags: [always]
  vars:
    _k8n_change: {}
    _k8n_wait: "{{ __k8n_wanted.run.verify_wait_seconds | default(_k8n_change.wait, true) if _k8n_change.wait else 0 }}"
  tasks:
    - name: Query each host
      ansible.builtin.import_tasks: tasks/ask.yml

    - name: Test that the hosts run pods and carry traffic
      ansible.builtin.import_tasks: tasks/workload.yml
      when: _k8n_change.test is truthy

    - name: Evaluate the host results
      k8n.cluster.__internal.verify.cluster_check:
        probes: __k8n_cluster_probe
        left_out: "{{ groups['all'] | difference(ansible_play_hosts_all) }}"
        started: "{{ __k8n_wanted.started }}"
        workload: "{{ '__k8n_traffic' if _k8n_change.test else omit }}"
        checks: "{{ __k8n_wanted.run.levels }}"
        host_checks: "{{ __k8n_wanted.levels }}"
        thresholds: "{{ __k8n_wanted.run.thresholds }}"
      run_once: true
      ignore_errors: false
      any_errors_fatal: true
      register: __k8n_cluster

    - name: Return the findings
      k8n.cluster.__internal.rollback.change_step:
        step: findings
        checked: __k8n_cluster
        wanted: __k8n_wanted
      run_once: true
      ignore_errors: false
      any_errors_fatal: true

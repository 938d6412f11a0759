---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The workload test of verify, which starts a pod on each node and tests the network. It needs the results of
# tasks/ask.yml. The importing play ignores errors and unreachable hosts, so the cleanup in the last task always runs.
- name: Plan the workload test
  k8n.cluster.__internal.verify.workload_test:
    step: plan
    probes: __k8n_cluster_probe
    enabled: "{{ __k8n_wanted.run.verify_workload }}"
    # A change that may need a rollback does not wait a second time if the hosts have not settled.
    wait: "{{ 0 if _k8n_change and _k8n_waited | float > _k8n_wait | float else _k8n_wait }}"
  vars:
    _k8n_change: {}
    _k8n_waited: "{{ now().timestamp() - (__k8n_wanted.started | to_datetime('%Y-%m-%dT%H:%M:%S%z')).timestamp() }}"
  run_once: true
  register: __k8n_test

- name: Run the workload test
  timeout: "{{ __k8n_test.timeout | default(0) }}"
  vars:
    _k8n_api_host: "{{ __k8n_test.api_host | default(inventory_hostname, true) }}"
  block:
    - name: Start a test pod on each node
      k8n.cluster.__internal.verify.workload_test:
        step: create
        plan: __k8n_test
      delegate_to: "{{ _k8n_api_host }}"
      run_once: true
      register: __k8n_test_pods

    - name: Start listeners in the test pods
      k8n.cluster.__internal.verify.workload_test:
        step: listen
        plan: __k8n_test
        workload: __k8n_test_pods
      register: __k8n_test_listener

    - name: Send traffic from a control plane host outside the limit
      k8n.cluster.__internal.verify.workload_test:
        step: reference
        plan: __k8n_test
        workload: __k8n_test_pods
      delegate_to: "{{ _k8n_api_host }}"
      when: __k8n_test.reference | default('', true) | length > 0
      run_once: true
      register: __k8n_test_reference

    - name: Send traffic from the test pods
      k8n.cluster.__internal.verify.workload_test:
        step: probe
        plan: __k8n_test
        workload: __k8n_test_pods
        listener: __k8n_test_listener
        reference: __k8n_test_reference
      register: __k8n_traffic

    - name: Delete the test workload
      k8n.cluster.__internal.verify.workload_test:
        step: delete
        plan: __k8n_test
        workload: __k8n_test_pods
      delegate_to: "{{ _k8n_api_host }}"
      run_once: true

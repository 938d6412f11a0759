---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Evaluates the host results for verify. The importing play sets:
# _k8n_hosts: the hosts selected for probing.
# _k8n_probes, _k8n_states: each host's cluster_probe and kubeadm_state result, or the name of that variable.
# _k8n_workload: the results of the workload test, in the same form.
# _k8n_take_all: whether to record the entire current state as deployed.
# _k8n_left_out: the inventory hosts that were not selected.
# _k8n_started, _k8n_asked_since: when the run started, and when probing started.

# Load the check settings again, although the probing play did: run_once evaluates this play's tasks on its first host,
# which may not belong to the cluster and so may not have them.
- name: Load the cluster-wide check settings
  k8n.cluster.__internal.preflight.preflight_settings:
    hosts: "{{ _k8n_hosts }}"
  run_once: true
  register: __k8n_whole

- name: Evaluate the host results
  k8n.cluster.__internal.verify.cluster_check:
    probes: "{{ _k8n_probes }}"
    left_out: "{{ _k8n_left_out }}"
    started: "{{ _k8n_asked_since }}"
    workload: "{{ _k8n_workload }}"
    backups: "{{ not k8n_verify_after_deploy | bool and not k8n_adopt | bool }}"
    checks: "{{ __k8n_whole.run.levels }}"
    host_checks: "{{ __k8n_whole.levels }}"
    thresholds: "{{ __k8n_whole.run.thresholds }}"
  run_once: true
  register: __k8n_cluster

- name: Read the errors that may explain the blocking findings
  k8n.cluster.__internal.evidence.host_evidence:
  become: true
  vars:
    # The merge playbook has no probe results and must not contact any host. There, this default skips the task.
    __k8n_cluster_probe: {}
  when:
    - inventory_hostname in __k8n_cluster.to_read
    - __k8n_cluster_probe.clock is defined
  # The findings are reported even without their evidence.
  ignore_errors: true
  ignore_unreachable: true
  timeout: 20
  register: __k8n_evidence

- name: Return the findings to apply, which decides whether to roll back
  k8n.cluster.__internal.rollback.change_step:
    step: findings
    checked: __k8n_cluster
    wanted: __k8n_whole
  when: _k8n_change | length > 0
  vars:
    # The default. apply passes an extra variable.
    _k8n_change: {}
  run_once: true

- name: Read the versions and settings that Kubespray would install
  k8n.cluster.__internal.kubespray.kubespray_settings:
  run_once: true
  register: __k8n_settings

- name: Compare the inventory with the running cluster
  k8n.cluster.__internal.verify.deployed_check:
    probes: "{{ _k8n_states }}"
    installed: "{{ _k8n_probes }}"
    settings: __k8n_settings
    # In adopt, do not compare the inventory with the state file, which adopt is about to replace.
    recorded: "{{ not k8n_adopt | bool }}"
  run_once: true
  register: __k8n_deployed

# This task also records the hosts' settings after a Kubespray run. It comes before the report, which can stop the play,
# so that Kubespray's own changes are always recorded and never reported as drift later.
- name: Check the hosts for configuration drift
  k8n.cluster.__internal.verify.host_drift:
    probes: "{{ _k8n_probes }}"
    checked: __k8n_cluster
    installed: "{{ k8n_verify_after_deploy | bool }}"
    reinstalled: "{{ _k8n_reinstalled }}"
    adopt: "{{ _k8n_take_all | bool }}"
  # In adopt, run in check mode, so that manual changes are not recorded yet. A later task records them if no check has
  # a blocking problem.
  check_mode: "{{ _k8n_take_all | bool or omit }}"
  run_once: true
  register: __k8n_drift

- name: Report the findings of all hosts
  k8n.cluster.__internal.preflight.preflight_report:
    report: verify
    diagnosis: __k8n_cluster
    evidence: __k8n_evidence
    probes: "{{ __k8n_cluster.hosts }}"
    between:
      - hosts: {}
        cluster: "{{ __k8n_cluster.cluster }}"
        workload: "{{ __k8n_cluster.workload }}"
        status: "{{ __k8n_cluster.status }}"
      - __k8n_deployed
      - __k8n_drift
    checks: "{{ __k8n_whole.run.levels }}"
    host_checks: "{{ __k8n_whole.levels }}"
    thresholds: "{{ __k8n_whole.run.thresholds }}"
    started: "{{ _k8n_started }}"
    dest: "{{ __k8n_whole.run.report_dir | default(omit, true) }}"
  run_once: true
  register: __k8n_verified

- name: Fetch the administrator's kubeconfig
  when:
    - __k8n_whole.run.fetch_kubeconfig is truthy
    - __k8n_cluster.api_server is not none
  run_once: true
  vars:
    # The host to read admin.conf from. It needs a default even if the block is skipped, because ansible-core 2.19 and
    # later evaluate delegate_to before `when`.
    _k8n_source: "{{ (__k8n_cluster.api_server or {}).host | default(inventory_hostname) }}"
  block:
    - name: Read admin.conf
      ansible.builtin.slurp:
        src: "{{ hostvars[_k8n_source].kube_config_dir | default('/etc/kubernetes') }}/admin.conf"
      delegate_to: "{{ _k8n_source }}"
      # Without this, any facts that the host returns would be assigned to all hosts of the play, including localhost,
      # and cached for a day.
      delegate_facts: true
      become: true
      no_log: true
      register: __k8n_kubeconfig

    # Pass the name of the registered variable instead of its value, so that no task argument contains the credentials.
    - name: Write the kubeconfig on the control node
      k8n.cluster.__internal.verify.admin_kubeconfig:
        slurped: __k8n_kubeconfig
        host: "{{ _k8n_source }}"
        address: "{{ __k8n_cluster.api_server.address }}"
      register: __k8n_fetched

- name: Stop if there are blocking findings
  ansible.builtin.fail:
    msg: >-
      The cluster is unhealthy or differs from the inventory: {{ __k8n_verified.blocking }}
      problem{{ '' if __k8n_verified.blocking == 1 else 's' }} to fix. See the findings and fixes above.
  when: __k8n_verified.blocking | int > 0
  run_once: true
  any_errors_fatal: true

- name: Record the current host configuration as the drift baseline
  k8n.cluster.__internal.verify.host_drift:
    probes: "{{ _k8n_probes }}"
    checked: __k8n_cluster
    adopt: true
  when: _k8n_take_all | bool
  run_once: true

- name: Compare the settings with the running components
  ansible.builtin.import_tasks: observe.yml
  vars:
    _k8n_stage: "{{ 'adopt' if _k8n_take_all | bool else 'record' }}"
  when:
    - k8n_verify_after_deploy | bool or _k8n_take_all | bool
    - _k8n_left_out | length == 0

# Record the state only if no check has a blocking problem and every host was probed. The only exception is the
# unreachable workers that apply lists in _k8n_dead.
- name: Record the deployed hosts and settings in the state files
  k8n.cluster.__internal.verify.cluster_record:
    settings: __k8n_settings
    probes: "{{ _k8n_probes }}"
    expected: __k8n_expected
    observed: __k8n_observed
    etcd_names: "{{ __k8n_cluster.etcd_names }}"
    nodes: "{{ __k8n_cluster.nodes | map(attribute='name') | list }}"
    installed: "{{ k8n_verify_after_deploy | bool or _k8n_take_all | bool }}"
    adopt: "{{ _k8n_take_all | bool }}"
  vars:
    _k8n_dead: []
  when:
    - __k8n_cluster.api_server is not none
    - _k8n_left_out | difference(_k8n_dead) | length == 0
  run_once: true

- name: Show the cluster summary and next steps
  k8n.cluster.__internal.verify.cluster_summary:
    nodes: "{{ __k8n_cluster.nodes }}"
    host: "{{ __k8n_cluster.api_server.host }}"
    workload: "{{ __k8n_cluster.workload.text }}"
    status: "{{ __k8n_cluster.status }}"
    kubeconfig: "{{ '' if ansible_check_mode else (__k8n_fetched | default({})).path | default('') }}"
  when: __k8n_cluster.api_server is not none
  run_once: true

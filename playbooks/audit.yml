---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the command line and the installed Kubespray
  ansible.builtin.import_playbook: k8n.cluster.check_kubespray
  vars:
    _k8n_read_only: true

- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.reach

# A host that cannot be inspected does not stop the play. The checks that need its facts are unknown, never passed.
- name: Collect the inputs of Kubespray's own checks
  hosts: k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr
  gather_facts: false
  ignore_errors: true
  ignore_unreachable: true
  # The run_once tasks need the results of all hosts.
  strategy: linear
  tags: [always]
  # Defaults are play variables, because a host fact would override default().
  vars:
    _k8n_audited: ""
    # If preflight ran earlier, as in deploy, its registered result overrides this.
    __k8n_preflight: {}
  tasks:
    - name: Gather the facts that Kubespray gathers
      ansible.builtin.setup:
        gather_subset: ["!all", network, hardware]

    - name: Read Kubespray's own checks
      k8n.cluster.kubespray_assertions:
        playbook: "{{ _k8n_audited }}"
      register: __k8n_plan
      run_once: true

    - name: Run Kubespray's command-based checks
      k8n.cluster.kubespray_commands:
        requests: "{{ __k8n_plan.requests[inventory_hostname] }}"
      register: __k8n_commands
      when: inventory_hostname in (__k8n_plan.requests | default({}))

    # The file is chosen at parse time, so that a normal run contains no skipped batch tasks.
    - name: Evaluate the host results (k8n.cluster.merge does this for batches)
      ansible.builtin.import_tasks: "tasks/{{ 'keep' if k8n_batch | default(false) | bool else 'decide' }}.yml"
      vars:
        _k8n_kept: {commands: __k8n_commands}
        _k8n_measured: __k8n_commands
        _k8n_unmeasured: __k8n_plan
        _k8n_started: ""

# Runs on all hosts, because Kubespray's first play does and reads the variable there. Skipped in a batch run.
- name: Kubespray's own checks stay on, unless every failing one is waived
  hosts: "{{ 'all:!all' if k8n_batch | default(false) | bool else 'all' }}"
  gather_facts: false
  become: false
  strategy: linear
  tags: [always]
  tasks:
    - name: Decide ignore_assert_errors
      ansible.builtin.set_fact:
        # Read the decision only from a host of the play above. On any other host, it could be a forged fact.
        __k8n_ignore_assert_errors: >-
          {{ (ansible_play_hosts
              | intersect(query('ansible.builtin.inventory_hostnames',
                                'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr'))
              | map('extract', hostvars) | selectattr('__k8n_decision', 'defined')
              | first).__k8n_decision.ignore_assert_errors }}
      run_once: true

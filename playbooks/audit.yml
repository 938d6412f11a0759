---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the command line and the installed Kubespray
  ansible.builtin.import_playbook: k8n.cluster.__internal.check_kubespray
  vars:
    _k8n_read_only: true

- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: __internal/bastion.yml

# A host that cannot be inspected does not stop the play. The checks that need its facts are reported as unknown, never
# as passed.
- name: Collect the inputs of Kubespray's own checks
  hosts: >-
    {{ 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr'
       if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}
  gather_facts: false
  ignore_errors: true
  ignore_unreachable: true
  # Use the linear strategy, because the run_once tasks need the results of all hosts.
  strategy: linear
  tags: [always]
  # These defaults are play variables rather than default() filters, because a play variable outranks any fact of the
  # same name that an untrusted host returns.
  vars:
    _k8n_audited: ""
    # Empty unless preflight ran earlier in this run, as it does in deploy, and registered its result under this name.
    __k8n_preflight: {}
  tasks:
    - name: Gather the facts that Kubespray gathers
      ansible.builtin.setup:
        gather_subset: ["!all", network, hardware]

    - name: Read Kubespray's own checks
      k8n.cluster.__internal.kubespray.kubespray_assertions:
        playbook: "{{ _k8n_audited }}"
      register: __k8n_plan
      run_once: true

    - name: Run Kubespray's command-based checks
      k8n.cluster.__internal.kubespray.kubespray_commands:
        requests: "{{ __k8n_plan.requests[inventory_hostname] }}"
      register: __k8n_commands
      when: inventory_hostname in (__k8n_plan.requests | default({}))

    # A run on one batch of hosts (k8n_batch) saves its results with keep.yml, and a normal run evaluates them. Choosing
    # the file name, instead of using `when`, avoids skipped tasks in every run.
    - name: Evaluate the host results (k8n.cluster.merge does this for batches)
      ansible.builtin.import_tasks: >-
        __internal/tasks/{{ 'keep' if k8n_batch | default(false) | bool else 'decide' }}.yml
      vars:
        _k8n_kept: {commands: __k8n_commands}
        _k8n_measured: __k8n_commands
        _k8n_unmeasured: __k8n_plan
        _k8n_started: ""

# Sets the value for ignore_assert_errors and the workarounds on every inventory host, because Kubespray's first play
# runs on all of them. Skipped in a run on one batch of hosts.
- name: Kubespray's own checks stay on, unless every failing one is waived
  hosts: >-
    {{ 'all:!all' if k8n_batch | default(false) | bool
       or not lookup('k8n.cluster.__internal.selected')
       else 'all' }}
  gather_facts: false
  become: false
  strategy: linear
  tags: [always]
  vars:
    # Read the results only from a cluster host, where the previous play registered them. On any other host, a variable
    # of that name could be a fact that the host forged.
    _k8n_decided: >-
      {{ ansible_play_hosts
         | intersect(query('ansible.builtin.inventory_hostnames',
                           'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr'))
         | map('extract', hostvars) | selectattr('__k8n_decision', 'defined')
         | map(attribute='inventory_hostname') | first }}
  tasks:
    - name: Decide ignore_assert_errors
      ansible.builtin.set_fact:
        __k8n_ignore_assert_errors: "{{ hostvars[_k8n_decided].__k8n_decision.ignore_assert_errors }}"
        __k8n_skip: "{{ hostvars[_k8n_decided].__k8n_audit.faults.skip }}"
      run_once: true

    # These variables last for this run only: they are neither cached nor recorded as settings.
    - name: Set the variables that avoid known faults of Kubespray
      ansible.builtin.set_fact:
        "{{ item.name }}": "{{ item.value }}"
      loop: "{{ hostvars[_k8n_decided].__k8n_audit.faults.variables }}"
      delegate_to: "{{ item.host }}"
      delegate_facts: true
      run_once: true

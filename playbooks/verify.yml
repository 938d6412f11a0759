---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Collect the cluster state from the hosts
  hosts: >-
    {{ 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr'
       if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}
  gather_facts: false
  become: true
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tags: [always, verify]
  vars:
    # deploy and apply set these two variables. The defaults are play variables rather than default() filters, because a
    # play variable outranks any fact of the same name that an untrusted host returns.
    k8n_verify_after_deploy: false
    # True if apply runs verify after a step of its plan. If that step ran Kubespray on all hosts,
    # k8n_verify_after_deploy is true as well.
    k8n_verify_after_step: false
    # How long to wait for pods to become ready. After a deployment or a change, they are still starting.
    _k8n_settle_seconds: "{{ 120 if k8n_verify_after_deploy | bool or k8n_verify_after_step | bool else 0 }}"
    _k8n_wait: "{{ __k8n_wanted.run.verify_wait_seconds | default(_k8n_settle_seconds | int, true) }}"
  tasks:
    - name: Query each host
      ansible.builtin.import_tasks: __internal/tasks/ask.yml

    - name: Test that the cluster runs pods and carries traffic
      ansible.builtin.import_tasks: __internal/tasks/workload.yml

# Includes localhost, so that the failure is still reported if every cluster host has failed.
- name: Verify that the cluster matches the inventory
  hosts: "{{ 'all:localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  strategy: linear
  tags: [always, verify]
  vars:
    k8n_verify_after_deploy: false
    k8n_verify_after_step: false
    k8n_adopt: false
    # The hosts that a recovery has just installed again.
    _k8n_reinstalled: []
    # Whether to record the entire current state as deployed, as adopt does. Some steps of apply also run adopt, but
    # must not record everything: manual changes, and settings that a later step applies, must still show up as
    # differences afterwards.
    _k8n_take_all: "{{ k8n_adopt | bool and not k8n_verify_after_step | bool }}"
    # Use results only from the cluster hosts, where the previous play registered them. On any other host, a variable of
    # the same name could be a forged fact. The list is filtered with select(), because intersect does not keep the
    # order.
    _k8n_cluster: >-
      {{ query('ansible.builtin.inventory_hostnames', 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr') }}
    _k8n_hosts: >-
      {{ groups['all'] | select('in', ansible_play_hosts_all) | select('in', _k8n_cluster) | list }}
    _k8n_left_out: "{{ groups['all'] | difference(ansible_play_hosts_all) }}"
    _k8n_asked: >-
      {{ _k8n_hosts | map('extract', hostvars) | selectattr('__k8n_cluster_probe', 'defined')
         | map(attribute='inventory_hostname') | list }}
    _k8n_started: >-
      {{ (hostvars[_k8n_asked | first | default(inventory_hostname)].__k8n_wanted | default({})).started
         | default('') }}
    _k8n_asked_since: "{{ _k8n_started }}"
    # These hold the names of the registered variables, not their values, because templating the results of many hosts
    # takes seconds. Empty if no host was probed.
    _k8n_probes: "{{ '__k8n_cluster_probe' if _k8n_asked else {} }}"
    _k8n_states: "{{ '__k8n_kubeadm' if _k8n_asked else {} }}"
    _k8n_workload: "{{ '__k8n_traffic' if _k8n_asked else {} }}"
  tasks:
    # A run on one batch of hosts (k8n_batch) saves its results with keep.yml, and a normal run evaluates them. Choosing
    # the file name, instead of using `when`, avoids skipped tasks in every run.
    - name: Evaluate the host results (k8n.cluster.merge does this for batches)
      ansible.builtin.import_tasks: >-
        __internal/tasks/{{ 'keep' if k8n_batch | default(false) | bool else 'judge' }}.yml
      vars:
        _k8n_kept: {probes: __k8n_cluster_probe, states: __k8n_kubeadm, workload: __k8n_traffic}

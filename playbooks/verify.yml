---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.reach

- name: Collect the cluster state from the hosts
  hosts: k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr
  gather_facts: false
  become: true
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tags: [always, verify]
  vars:
    # deploy and apply set these two. The defaults are play variables, because a host fact would override default().
    k8n_verify_after_deploy: false
    # True after a step of apply. Most steps change only some hosts; after a full Kubespray run, both are true.
    k8n_verify_after_step: false
    # The pods of a newly deployed or changed cluster are still starting.
    _k8n_settle_seconds: "{{ 120 if k8n_verify_after_deploy | bool or k8n_verify_after_step | bool else 0 }}"
    _k8n_wait: "{{ __k8n_wanted.run.verify_wait_seconds | default(_k8n_settle_seconds | int, true) }}"
  tasks:
    - name: Query each host
      ansible.builtin.import_tasks: tasks/ask.yml

    - name: Test that the cluster runs pods and carries traffic
      ansible.builtin.import_tasks: tasks/workload.yml

# Includes localhost, so that the failure is still reported if every cluster host has failed.
- name: Verify that the cluster matches the inventory
  hosts: all:localhost
  gather_facts: false
  become: false
  strategy: linear
  tags: [always, verify]
  vars:
    k8n_verify_after_deploy: false
    k8n_verify_after_step: false
    k8n_adopt: false
    # Whether to record the entire current state as deployed. Some apply steps also run adopt, but must leave manual
    # changes, and settings that a later step applies, to be detected afterwards.
    _k8n_take_all: "{{ k8n_adopt | bool and not k8n_verify_after_step | bool }}"
    # Use only hosts of the play above: on any other host, a result could be a forged fact. select() is used because
    # intersect does not keep the order.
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
    # Passed by variable name, because templating the results of many hosts takes seconds. Empty if no host was probed.
    _k8n_probes: "{{ '__k8n_cluster_probe' if _k8n_asked else {} }}"
    _k8n_states: "{{ '__k8n_kubeadm' if _k8n_asked else {} }}"
    _k8n_workload: "{{ '__k8n_traffic' if _k8n_asked else {} }}"
  tasks:
    # The file is chosen at parse time, so that a normal run contains no skipped batch tasks.
    - name: Evaluate the host results (k8n.cluster.merge does this for batches)
      ansible.builtin.import_tasks: "tasks/{{ 'keep' if k8n_batch | default(false) | bool else 'judge' }}.yml"
      vars:
        _k8n_kept: {probes: __k8n_cluster_probe, states: __k8n_kubeadm, workload: __k8n_traffic}

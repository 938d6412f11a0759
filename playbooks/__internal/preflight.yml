---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  hosts: >-
    {{ k8n_hosts | default('k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr')
       if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}
  gather_facts: false
  become: false
  # Inspect every host, even if others fail. An unreachable host becomes a row in the report.
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tags: [always, preflight]
  tasks:
    - name: Inspect each host
      ansible.builtin.import_tasks: tasks/look.yml

    - name: Report the findings
      ansible.builtin.import_tasks: tasks/report.yml
      vars:
        _k8n_fixed_by_prepare: {}
        _k8n_probes: __k8n_probe
        _k8n_started: "{{ __k8n_wanted.started }}"

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

# Without this play, an unreadable inventory would succeed with "no hosts matched".
- name: Check the inventory
  hosts: "{{ 'all:localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  any_errors_fatal: true
  tags: [always, preflight]
  tasks:
    - name: Validate the inventory and the host selection
      ansible.builtin.import_tasks: tasks/inventory.yml

- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: bastion.yml

# Like preflight, except that problems which prepare fixes do not block.
- name: Run the preflight checks before prepare
  hosts: >-
    {{ k8n_hosts | default('k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr')
       if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}
  gather_facts: false
  become: false
  # Inspect every host, even if others fail. A failed host becomes a row in the report.
  ignore_errors: true
  ignore_unreachable: true
  strategy: linear
  tags: [always, preflight]
  vars:
    _k8n_fixed_by_prepare: __prepare_fixes
  tasks:
    - name: Inspect each host
      ansible.builtin.import_tasks: tasks/look.yml

    - name: List the problems that prepare fixes
      ansible.builtin.include_role:
        name: k8n.cluster.prepare
        tasks_from: fixes

    - name: Report the findings
      ansible.builtin.import_tasks: tasks/report.yml
      vars:
        _k8n_probes: __k8n_probe
        _k8n_started: "{{ __k8n_wanted.started }}"

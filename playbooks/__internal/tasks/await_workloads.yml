---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs after the nodes in _k8n_nodes are uncordoned, and before the next drain. _k8n_gate has the user's options for
# this wait (such as the timeout), from the roll_settings task.
- name: Wait until the evicted workloads are ready again
  k8n.cluster.__internal.maintenance.node_drain:
    state: recovered
    nodes: "{{ _k8n_nodes }}"
    wait: "{{ _k8n_gate.timeout }}"
    accept: "{{ _k8n_gate.accepted }}"
    progress: true
    bin_dir: "{{ hostvars[groups['kube_control_plane'][0]].bin_dir | default(omit) }}"
    kube_config_dir: "{{ hostvars[groups['kube_control_plane'][0]].kube_config_dir | default(omit) }}"
  delegate_to: "{{ groups['kube_control_plane'][0] }}"
  run_once: true

- name: Run the operator's gate
  ansible.builtin.include_tasks: "{{ _k8n_gate.tasks }}"
  when: _k8n_gate.tasks | length > 0

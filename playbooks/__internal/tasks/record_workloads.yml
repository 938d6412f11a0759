---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs before maintain or an upgrade drains the nodes in _k8n_nodes.
- name: Note how ready the workloads are
  k8n.cluster.__internal.maintenance.node_drain:
    state: recorded
    progress: true
    # On a control plane node, first wait until the controller manager has a leader. Without one, evicted pods are
    # neither replaced nor removed from their Services.
    leader_wait: "{{ 120 if 'kube_control_plane' in group_names else 0 }}"
    nodes: "{{ _k8n_nodes }}"
    bin_dir: "{{ hostvars[groups['kube_control_plane'][0]].bin_dir | default(omit) }}"
    kube_config_dir: "{{ hostvars[groups['kube_control_plane'][0]].kube_config_dir | default(omit) }}"
  delegate_to: "{{ groups['kube_control_plane'][0] }}"
  when: _k8n_nodes | length > 0 and _k8n_gate.timeout > 0
  run_once: true

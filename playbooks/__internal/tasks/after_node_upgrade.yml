---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs as the last of Kubespray's post_upgrade_hooks. These tasks uncordon the node themselves, because they must then
# wait for its workloads, and Kubespray has no hook that runs after its own uncordon.
- name: Wait until the kubelet and the static pods stay up
  k8n.cluster.__internal.rollback.change_step:
    step: stable

- name: Uncordon the node
  k8n.cluster.__internal.maintenance.node_drain:
    node: "{{ __k8n_roll.nodes[inventory_hostname] }}"
    state: uncordoned
    bin_dir: "{{ hostvars[groups['kube_control_plane'][0]].bin_dir | default(omit) }}"
    kube_config_dir: "{{ hostvars[groups['kube_control_plane'][0]].kube_config_dir | default(omit) }}"
  delegate_to: "{{ groups['kube_control_plane'][0] }}"
  when: needs_cordoning | default(false) | bool

- name: Wait for the workloads
  ansible.builtin.import_tasks: await_workloads.yml
  vars:
    _k8n_nodes: "{{ ansible_play_batch | map('extract', __k8n_roll.nodes) | list }}"
    _k8n_gate: "{{ __k8n_roll.gate }}"

- name: Record the upgraded nodes
  k8n.cluster.__internal.upgrade.roll_settings:
    upgraded: "{{ ansible_play_batch }}"
  run_once: true

- name: Mark the node as upgraded
  ansible.builtin.set_fact:
    __k8n_upgraded: true

# Count the ready pods on the nodes that are not upgraded yet once more, because the pods evicted from this node may
# have moved there.
- name: Note the workloads of the remaining nodes
  ansible.builtin.import_tasks: record_workloads.yml
  vars:
    _k8n_gate: "{{ __k8n_roll.gate }}"
    _k8n_nodes: >-
      {{ __k8n_roll.nodes | map('extract', hostvars) | rejectattr('__k8n_upgraded')
         | map(attribute='inventory_hostname') | map('extract', __k8n_roll.nodes) | list }}

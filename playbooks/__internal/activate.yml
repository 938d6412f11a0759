---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs after Kubespray when apply changes settings: removes leftovers of the old settings, and restarts the affected
# components. Does nothing unless apply passes k8n_step_settings.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Remove what the old settings left on the hosts
  hosts: >-
    {{ 'k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr' if k8n_step_settings | default({}) else 'all:!all' }}
  gather_facts: false
  become: true
  any_errors_fatal: true
  strategy: linear
  vars:
    k8n_step_settings: {}
    _k8n_on_hosts: "{{ k8n_step_settings.follow_ups | selectattr('action', 'in', ['file', 'line', 'unit']) | list }}"
  tasks:
    - name: Remove the leftovers, and find the components that need a restart
      k8n.cluster.__internal.changes.settings_activate:
        follow_ups: >-
          {{ _k8n_on_hosts | rejectattr('hosts') | list
             + _k8n_on_hosts | selectattr('hosts', 'contains', inventory_hostname) | list }}
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"
        containerd_cfg_dir: "{{ containerd_cfg_dir | default(omit) }}"
      register: __k8n_stale

    - name: Restart the components, one host at a time
      ansible.builtin.include_tasks: tasks/restart.yml
      # This loop makes the hosts restart one at a time. Ansible runs includes with different loop items one after
      # another, and each host's only item is its own name.
      loop: ["{{ inventory_hostname }}"]
      when:
        - k8n_step_settings.restart is truthy
        - __k8n_stale.stale | length > 0

    - name: Update the API objects, and restart the DaemonSets that need it
      k8n.cluster.__internal.changes.settings_activate:
        follow_ups: "{{ k8n_step_settings.follow_ups | reject('in', _k8n_on_hosts) | list }}"
        restart: "{{ 'daemon_sets' if k8n_step_settings.restart else omit }}"
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"
        containerd_cfg_dir: "{{ containerd_cfg_dir | default(omit) }}"
      when: inventory_hostname == groups['kube_control_plane'] | first

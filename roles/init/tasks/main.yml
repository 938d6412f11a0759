# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Validate the options
  k8n.cluster.__internal.setup.cluster_inputs:
    path: "{{ init_dir }}"
    nodes: "{{ init_nodes }}"
    control_plane: "{{ init_control_plane }}"
    etcd: "{{ init_etcd }}"
    workers: "{{ init_workers }}"
    api_address: "{{ init_api_address }}"
    profile: "{{ init_profile }}"
    allow_even_etcd: "{{ allow_even_etcd | default(false) }}"
    naming: "{{ init_naming }}"
    zones: "{{ init_zones }}"
    user: "{{ init_user }}"
    port: "{{ init_port }}"
    jump_host: "{{ init_jump_host }}"
    kubespray_version: "{{ init_kubespray_version }}"
    kubespray_source: "{{ init_kubespray_source }}"
    known_hosts: "{{ init_known_hosts }}"
    overwrite: "{{ init_overwrite }}"
    ara: "{{ init_ara }}"
    sample: "{{ not _init_without_sample | default(false) }}"
    goes_on: "{{ init_goes_on }}"
  register: __init_inputs

- name: Collect the SSH host keys for known_hosts
  k8n.cluster.__internal.setup.host_keys:
    path: "{{ __init_inputs.path }}/known_hosts"
    hosts: "{{ __init_inputs.targets }}"
    trust: "{{ init_trust_host_keys }}"
    source: "{{ __init_inputs.known_hosts or omit }}"
    goes_on: "{{ init_goes_on }}"
  register: __init_keys

- name: Create or update the files of the cluster directory
  k8n.cluster.__internal.setup.cluster_directory:
    path: "{{ __init_inputs.path }}"
    kubespray: "{{ __init_inputs.kubespray_path or omit }}"
    inventory_before: "{{ __init_inputs.inventory_before }}"
    release: "{{ __init_inputs.kubespray_release }}"
    fetch: "{{ __init_inputs.kubespray_fetch }}"
    files: "{{ _init_files | combine(_init_production, _init_inventory if __init_inputs.nodes else {}) }}"
    folders: "{{ ['.k8n/facts'] + (['.k8n/ara'] if init_ara | bool else []) }}"
    known_hosts: "{{ __init_keys.content }}"
    overwrite: "{{ init_overwrite }}"
    hosts: "{{ __init_inputs.hosts }}"
    unknown_hosts: "{{ __init_keys.unknown }}"
    again: "{{ _init_again }}"
    goes_on: "{{ init_goes_on }}"

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# apply runs this playbook before it removes the former first control plane host, which is already gone from the
# inventory. It points kubeconfigs and ConfigMaps away from that host's address.
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

- name: Point the control plane away from its former first host
  hosts: kube_control_plane
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Replace the old API server address with this host's
      k8n.cluster.__internal.changes.api_endpoint:
        first: "{{ inventory_hostname == groups['kube_control_plane'] | first }}"
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"

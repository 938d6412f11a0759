---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Configure SSH access to the hosts
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach

# One host at a time. The next host starts only after the previous API server responds.
- name: Update the etcd endpoints of the API servers
  hosts: kube_control_plane
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Update the etcd endpoints of this host's API server
      k8n.cluster.__internal.changes.etcd_servers:
        first: "{{ inventory_hostname == groups['kube_control_plane'] | first }}"
        bin_dir: "{{ bin_dir | default(omit) }}"
        kube_config_dir: "{{ kube_config_dir | default(omit) }}"
      register: __k8n_told

    # Wait 30 s, because Kubespray's haproxy on the nodes uses a restarted API server again only after two successful
    # health checks, 15 s apart.
    - name: Wait for the nodes to reconnect before the next API server restarts
      ansible.builtin.wait_for:
        timeout: 30
      when:
        - __k8n_told is changed
        - inventory_hostname != ansible_play_hosts_all | last

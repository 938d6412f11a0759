---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Removes the cluster's DNS address from the host's resolver after a reset. Kubespray leaves it as the first name
# server, so every lookup would wait for a timeout.
- name: Read the DNS addresses
  k8n.cluster.__internal.kubespray.kubespray_settings:
  run_once: true
  register: __k8n_settings

- name: Check that the kubelet is gone
  ansible.builtin.stat:
    path: /etc/systemd/system/kubelet.service
  register: __k8n_kubelet

- name: Remove the address
  when:
    - not __k8n_kubelet.stat.exists | default(true)
    - __k8n_settings.network.dns | default([]) | length > 0
  vars:
    _k8n_line: "^nameserver ({{ __k8n_settings.network.dns | map('regex_escape') | join('|') }})$"
  block:
    - name: Remove it from Kubespray's block in resolv.conf
      ansible.builtin.replace:
        path: /etc/resolv.conf
        after: "# Ansible entries BEGIN"
        before: "# Ansible entries END"
        regexp: "{{ _k8n_line }}\n"

    # systemd-resolved may still use the cluster's DNS address, because Kubespray's remove_node.yml deletes its
    # configuration file without restarting it.
    - name: Check whether systemd-resolved still uses it
      ansible.builtin.command:
        argv: [grep, -qsE, "{{ _k8n_line }}", /run/systemd/resolve/resolv.conf]
      changed_when: false
      # A non-zero exit status is not an error: it means that there is no match, or that the host has no
      # systemd-resolved.
      failed_when: false
      check_mode: false
      register: __k8n_resolved

    - name: Restart systemd-resolved
      ansible.builtin.systemd_service:
        name: systemd-resolved
        state: restarted
      when: __k8n_resolved.rc | default(1) == 0

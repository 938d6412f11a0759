---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Set up the firewall
  become: true
  vars:
    # The seconds after which the firewall turns itself off again, unless a new SSH connection confirms access. This
    # grows with the number of hosts, because the first host is confirmed only after the firewall is enabled on all
    # others.
    _prepare_rollback_after: "{{ __prepare_timeout | int + 10 * ansible_play_hosts_all | length }}"
  module_defaults:
    k8n.cluster.__internal.prepare.host_firewall:
      name: "{{ prepare_firewall }}"
      ports: "{{ __prepare_rules.ports }}"
      public_ports: "{{ prepare_firewall_ports }}"
      sources: "{{ __prepare_rules.sources }}"
      pod_subnets: "{{ __prepare_rules.pod_subnets }}"
      ipip: "{{ __prepare_rules.ipip }}"
      ssh_ports: "{{ [ansible_port | default(none)] | select | list }}"
      rollback_after: "{{ _prepare_rollback_after }}"
  block:
    - name: Install the firewall
      when: prepare_firewall not in __prepare_host.firewalls.split()
      block:
        - name: Check that no other firewall is active
          k8n.cluster.__internal.prepare.host_firewall:
            name: "{{ prepare_firewall }}"
          check_mode: true
          changed_when: false
          diff: false

        # On Debian, installing the package would start firewalld at once, with only port 22 open.
        - name: Mask firewalld until it has its rules
          ansible.builtin.systemd_service:
            name: firewalld.service
            masked: true
          when: prepare_firewall == 'firewalld'

        - name: Install the firewall package
          ansible.builtin.include_tasks: package.yml
          vars:
            _prepare_package: "{{ prepare_firewall }}"

    - name: Allow SSH and cluster traffic
      k8n.cluster.__internal.prepare.host_firewall:
        name: "{{ prepare_firewall }}"
        enable: false
      register: __prepare_firewall

    # Enable the firewalls one host at a time, so that no other task is running when a bastion's firewall starts. It
    # does not know the connections that the bastion already relays, and would drop the result of a task on a host
    # behind it.
    - name: Enable the firewall
      k8n.cluster.__internal.prepare.host_firewall:
        name: "{{ prepare_firewall }}"
      register: __prepare_enabled
      throttle: 1
      when: not __prepare_firewall.enabled or __prepare_firewall.unconfirmed is truthy

    - name: Confirm SSH access
      ansible.builtin.include_tasks: firewall_confirm.yml
      when: __prepare_enabled.unconfirmed | default(false) is truthy

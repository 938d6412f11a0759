# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Ensure that Python is installed
  ansible.builtin.include_tasks: python.yml
  when: __prepare_host.python | length == 0

# This is an include, because Ansible evaluates the condition of a meta task for only one host.
- name: Discard a cached interpreter path that may be wrong
  ansible.builtin.include_tasks: rediscover.yml
  when: __prepare_host.python | length == 0 or 'cached_python' in __prepare_host

# Modules need Python, so check mode stops here on a host without it.
- name: Configure the hostname and sudo
  when: __prepare_host.python | length > 0 or not ansible_check_mode
  block:
    - name: Add the host's own entry to /etc/hosts
      ansible.builtin.import_tasks: hosts_line.yml
      when: prepare_hosts_line | bool

    # Do this before other tasks that need sudo, which stays slow until the hostname matches the entry in /etc/hosts.
    - name: Set the hostname
      become: true
      ansible.builtin.hostname:
        name: "{{ inventory_hostname }}"
      when: prepare_hostname | bool

    - name: Configure sudo
      ansible.builtin.include_tasks: sudo.yml
      when:
        - prepare_sudo | bool
        - __prepare_host.login_uid != '0'
        # If the host has no sudo, because it uses su or doas instead, install sudo only if the user asked for it with
        # prepare_grant_via or prepare_passwordless_sudo.
        - __prepare_host.sudo | length > 0 or prepare_grant_via != 'none' or prepare_passwordless_sudo | bool

# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Evaluate the timeout and the key file now. The blocks below set ansible_ssh_timeout and ansible_ssh_private_key_file
# from them, which would otherwise be a recursive definition.
- name: Save the current connection settings
  ansible.builtin.set_fact:
    __prepare_timeout: >-
      {{ [prepare_timeout | int,
          ansible_timeout | default(0) | int,
          ansible_ssh_timeout | int if ansible_ssh_timeout is defined
          else lookup('ansible.builtin.config', 'timeout', plugin_type='connection', plugin_name='ssh') | int]
         | max }}
    __prepare_private_key_file: >-
      {{ prepare_root_private_key_file if prepare_root_private_key_file | length > 0
         else ansible_ssh_private_key_file if ansible_ssh_private_key_file is defined
         else ansible_private_key_file if ansible_private_key_file is defined
         else lookup('ansible.builtin.config', 'private_key_file', plugin_type='connection', plugin_name='ssh')
              | default('', true) }}

# sudo takes 20 to 40 s if it waits for a dead name server, but Ansible's default timeout is 10 s.
- name: Prepare the host with a longer timeout for slow sudo
  vars:
    ansible_ssh_timeout: "{{ __prepare_timeout }}"
    ansible_local_become_success_timeout: "{{ __prepare_timeout }}"
  block:
    - name: Inspect the host
      ansible.builtin.import_tasks: probe.yml

    - name: Validate the role's settings for this host
      ansible.builtin.import_tasks: refuse.yml

    - name: Set up Python, the hostname and sudo
      ansible.builtin.include_tasks: "via_{{ _prepare_via }}.yml"
      vars:
        _prepare_file: access.yml
        _prepare_via: "{{ _prepare_route }}"

    - name: Verify the new sudo access
      ansible.builtin.include_tasks: confirm.yml
      when:
        - _prepare_route in ['su', 'root_login']
        - not ansible_check_mode

    # Normally sudo works by now, so use become. In check mode it was not really granted, so keep using the earlier way
    # of becoming root (_prepare_route).
    - name: Configure /etc/hosts, time sync, sshd and the firewall
      ansible.builtin.include_tasks: "via_{{ _prepare_via }}.yml"
      when: __prepare_host.python | length > 0 or not ansible_check_mode
      vars:
        _prepare_file: settings.yml
        _prepare_via: >-
          {{ _prepare_route if _prepare_route == 'root' or ansible_check_mode else 'become' }}

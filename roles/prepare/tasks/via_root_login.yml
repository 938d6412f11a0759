# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Ansible has several variable names for some connection settings, such as ansible_user and ansible_ssh_user. Set each
# one that could take precedence over the others.
- name: Run over an SSH connection as root
  vars:
    ansible_become: false
    ansible_user: "{{ prepare_root_user }}"
    ansible_ssh_user: "{{ prepare_root_user }}"
    ansible_ssh_private_key_file: "{{ __prepare_private_key_file }}"
  block:
    # Use literal empty strings: ansible-core treats a template that yields an empty password as a password, and then
    # requires sshpass.
    - name: Connect with root's SSH key
      ansible.builtin.include_tasks: "{{ _prepare_file }}"
      when: prepare_root_password | length == 0
      vars:
        ansible_password: ""
        ansible_ssh_password: ""

    - name: Connect with root's password
      ansible.builtin.include_tasks: "{{ _prepare_file }}"
      when: prepare_root_password | length > 0
      vars:
        ansible_password: "{{ prepare_root_password }}"
        ansible_ssh_password: "{{ prepare_root_password }}"

# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Where a setting has several variable names, all that could win over the one set here are set.
- name: Run over an SSH connection as root
  vars:
    ansible_become: false
    ansible_user: "{{ prepare_root_user }}"
    ansible_ssh_user: "{{ prepare_root_user }}"
    ansible_ssh_private_key_file: "{{ __prepare_private_key_file }}"
  block:
    # Without templates: ansible-core takes the template of an empty password for a password, which needs sshpass.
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

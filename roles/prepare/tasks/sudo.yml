# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Install sudo
  ansible.builtin.include_tasks: package.yml
  when: __prepare_host.sudo | length == 0
  vars:
    _prepare_package: sudo

- name: Report the sudo changes that check mode cannot simulate
  ansible.builtin.debug:
    msg: >-
      {{ __prepare_host.login }} would be added to the group {{ __prepare_host.sudo_group | default('sudo', true) }}{{
         ' and get sudo without a password' if prepare_passwordless_sudo | bool else '' }}.
  changed_when: true
  when: __prepare_host.sudo | length == 0 and ansible_check_mode

- name: Grant sudo to the SSH user
  become: true
  when: __prepare_host.sudo | length > 0 or not ansible_check_mode
  block:
    # On an apt host, run this even if no sudo group was detected earlier: installing the sudo package has created it
    # since.
    - name: Add the SSH user to the sudo group
      ansible.builtin.user:
        name: "{{ __prepare_host.login }}"
        groups: "{{ __prepare_host.sudo_group or 'sudo' }}"
        append: true
      when:
        - _prepare_route != 'become' or __prepare_host.sudo | length == 0
        - __prepare_host.sudo_group | length > 0 or __prepare_host.packages == 'apt-get'

    - name: Report that the host has no sudo group
      ansible.builtin.debug:
        msg: >-
          {{ __prepare_host.os }} has neither a sudo nor a wheel group, so
          {{ __prepare_host.login }} was not added to one. Set prepare_passwordless_sudo to give it a sudoers entry.
      when:
        - _prepare_route != 'become' or __prepare_host.sudo | length == 0
        - __prepare_host.sudo_group | length == 0
        - __prepare_host.packages != 'apt-get'
        - not prepare_passwordless_sudo | bool

    # The file name is sanitized, because sudo ignores files in sudoers.d with a dot or a tilde in the name.
    - name: Grant passwordless sudo to the SSH user
      ansible.builtin.copy:
        content: |
          # Written by k8n.cluster.prepare
          {{ __prepare_host.login }} ALL=(ALL:ALL) NOPASSWD: ALL
        dest: "/etc/sudoers.d/90-k8n-{{ __prepare_host.login | regex_replace('[^A-Za-z0-9_-]', '_') }}"
        owner: root
        group: root
        mode: "0440"
        validate: /usr/sbin/visudo -cf %s
      when: prepare_passwordless_sudo | bool

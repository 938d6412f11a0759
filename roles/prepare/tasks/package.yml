# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Not the module in check mode: it cannot work there on a host without python3-apt.
- name: Report that the package would be installed
  ansible.builtin.debug:
    msg: "{{ _prepare_package }} would be installed."
  changed_when: true
  when: ansible_check_mode

# First without a refresh of the package lists: a host without internet may still have the package in its lists.
- name: Install the package
  become: true
  when: not ansible_check_mode
  block:
    - name: Install the package from the cached package lists
      ansible.builtin.package:
        name: "{{ _prepare_package }}"
  rescue:
    # Other package managers have refreshed them by themselves.
    - name: Refresh the package lists and install the package
      ansible.builtin.apt:
        name: "{{ _prepare_package }}"
        update_cache: true
      when: __prepare_host.packages == 'apt-get'

    - name: Stop if the package is unavailable
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.msg | default('The package ' ~ _prepare_package ~ ' cannot be installed.') }}"
      when: __prepare_host.packages != 'apt-get'

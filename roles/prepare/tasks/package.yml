# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The package module is not used in check mode, where it fails on a host without python3-apt.
- name: Report that the package would be installed
  ansible.builtin.debug:
    msg: "{{ _prepare_package }} would be installed."
  changed_when: true
  when: ansible_check_mode

# Try without refreshing the package lists first: a host without internet access may still have the package listed.
- name: Install the package
  become: true
  when: not ansible_check_mode
  block:
    - name: Install the package from the cached package lists
      ansible.builtin.package:
        name: "{{ _prepare_package }}"
  rescue:
    # Only apt needs this. Other package managers refresh their lists automatically.
    - name: Refresh the package lists and install the package
      ansible.builtin.apt:
        name: "{{ _prepare_package }}"
        update_cache: true
      when: __prepare_host.packages == 'apt-get'

    - name: Stop if the package is unavailable
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.msg | default('The package ' ~ _prepare_package ~ ' cannot be installed.') }}"
      when: __prepare_host.packages != 'apt-get'

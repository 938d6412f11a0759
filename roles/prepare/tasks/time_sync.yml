# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Set up a time service
  vars:
    _prepare_time_services: >-
      {{ __prepare_host | dict2items | selectattr('key', 'match', 'time_') }}
    _prepare_time_active: >-
      {{ _prepare_time_services | selectattr('value', 'match', 'active ') | map(attribute='key') }}
    _prepare_time_installed: >-
      {{ _prepare_time_services | selectattr('value', 'search', ' (?!not-found)\S') | map(attribute='key') }}
    # The service to install if the host has none. systemd-timesyncd is a separate package only in the Debian family.
    _prepare_time_new: "{{ 'systemd-timesyncd' if __prepare_host.packages == 'apt-get' else 'chronyd' }}"
    _prepare_time_service: >-
      {{ [_prepare_time_active, _prepare_time_installed, 'time_' ~ _prepare_time_new] | flatten
         | first | replace('time_', '', 1) }}
  block:
    - name: Install a time service
      ansible.builtin.include_tasks: package.yml
      when: (_prepare_time_active + _prepare_time_installed) | length == 0
      vars:
        _prepare_package: "{{ 'systemd-timesyncd' if __prepare_host.packages == 'apt-get' else 'chrony' }}"

    # If the host is a container, it shares the clock of the machine that runs it and may not set it. The service is
    # then enabled but not started.
    - name: Enable the time service
      become: true
      ansible.builtin.systemd_service:
        name: "{{ _prepare_time_service }}.service"
        enabled: true
        masked: false
        state: "{{ 'started' if __prepare_host.container in ['', 'none'] else omit }}"
      when:
        - _prepare_time_active | length == 0 or _prepare_time_service == 'systemd-timesyncd'
        - _prepare_time_installed | length > 0 or not ansible_check_mode
  rescue:
    # A missing time service is only a preflight warning, so it does not stop a deploy.
    - name: Report that no time service could be set up
      ansible.builtin.debug:
        msg: >-
          {{ __prepare_host.os }} has no working time service: {{ _prepare_reason | trim('.') }}.
          Install and start one manually, such as chrony.
      vars:
        _prepare_reason: "{{ ansible_failed_result.msg | default('none could be set up') }}"

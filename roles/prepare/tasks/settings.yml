# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A loop, because Ansible prints a banner for each skipped task.
- name: Run the enabled parts
  ansible.builtin.include_tasks: "{{ _prepare_part }}.yml"
  loop: >-
    {{ {'cluster_hosts': prepare_cluster_hosts | bool,
        'time_sync': prepare_time_sync | bool,
        'sshd': prepare_sshd_max_sessions is not none or prepare_sshd_max_startups is not none,
        'firewall': prepare_firewall != 'none'}
       | dict2items | selectattr('value') | map(attribute='key') | list }}
  loop_control:
    loop_var: _prepare_part

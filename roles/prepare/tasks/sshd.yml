# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Write the limits to two files, one that sorts first and one that sorts last, because sshd uses the first MaxSessions
# that it reads but the last MaxStartups (OpenSSH 9.2 and 10.0).
- name: Set the sshd connection limits
  become: true
  ansible.builtin.copy:
    content: |
      # Written by k8n.cluster.prepare
      {% if prepare_sshd_max_sessions is not none %}
      MaxSessions {{ prepare_sshd_max_sessions }}
      {% endif %}
      {% if prepare_sshd_max_startups is not none %}
      MaxStartups {{ prepare_sshd_max_startups }}
      {% endif %}
    dest: "/etc/ssh/sshd_config.d/{{ item }}-k8n.conf"
    owner: root
    group: root
    mode: "0644"
    validate: /usr/sbin/sshd -t -f %s
  loop:
    - "00"
    - "99"
  notify: Reload sshd

- name: Read the limits that sshd would use
  become: true
  ansible.builtin.command:
    argv: [/usr/sbin/sshd, -T, -C, "user=root,host=localhost,addr=127.0.0.1"]
  register: __prepare_sshd
  changed_when: false
  when: not ansible_check_mode

- name: Refuse an sshd configuration that overrides the limits
  k8n.cluster.__internal.guards.fail_with_fix:
    msg: >-
      sshd uses {{ _prepare_sshd_limits | join(' and ') }} instead of the limits in
      /etc/ssh/sshd_config.d/00-k8n.conf. Look for MaxSessions and MaxStartups in /etc/ssh/sshd_config, which must hold
      "Include /etc/ssh/sshd_config.d/*.conf" before them. Fix it and reload sshd, or leave
      prepare_sshd_max_sessions and prepare_sshd_max_startups unset.
    host: "{{ inventory_hostname }}"
    commands:
      - systemctl reload {{ 'sshd' if __prepare_host.sshd == 'sshd' else 'ssh' }}
  when:
    - not ansible_check_mode
    - >-
      (prepare_sshd_max_sessions is not none
      and 'maxsessions ' ~ prepare_sshd_max_sessions not in _prepare_sshd_limits)
      or (prepare_sshd_max_startups is not none
      and _prepare_sshd_limits | select('match', 'maxstartups ' ~ prepare_sshd_max_startups ~ '(:|$)')
      | length == 0)
  vars:
    _prepare_sshd_limits: >-
      {{ __prepare_sshd.stdout_lines | select('match', 'max(sessions|startups) ') }}

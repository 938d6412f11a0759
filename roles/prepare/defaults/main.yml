# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
prepare_timeout: 120

prepare_python: true

prepare_hosts_line: true

prepare_sudo: true
prepare_passwordless_sudo: false
prepare_grant_via: none
prepare_su_password: ""
prepare_root_user: root
prepare_root_password: ""
prepare_root_private_key_file: ""

# By default, prepare does not set the hostname if Kubespray is configured to keep it (override_system_hostname), and
# does not set up time sync if Kubespray manages it (ntp_enabled).
prepare_hostname: "{{ override_system_hostname | default(true) }}"

prepare_cluster_hosts: false

prepare_time_sync: "{{ not ntp_enabled | default(false) | bool }}"

prepare_sshd_max_sessions: null
prepare_sshd_max_startups: null

prepare_firewall: none
prepare_firewall_sources: []
prepare_firewall_ports: []

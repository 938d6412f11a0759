# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Reload only if sshd runs as a service (__prepare_host.sshd is its name). A socket-activated sshd reads its
# configuration at every login, and starting ssh.service would stop its socket.
- name: Reload sshd
  become: true
  ansible.builtin.systemd_service:
    name: "{{ __prepare_host.sshd }}.service"
    state: reloaded
  when:
    - not ansible_check_mode
    - __prepare_host.sshd | length > 0

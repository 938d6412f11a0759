# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A socket-activated sshd reads its configuration at every login, so it needs no reload. Starting ssh.service would also
# stop its socket.
- name: Reload sshd
  become: true
  ansible.builtin.systemd_service:
    name: "{{ __prepare_host.sshd }}.service"
    state: reloaded
  when:
    - not ansible_check_mode
    - __prepare_host.sshd | length > 0

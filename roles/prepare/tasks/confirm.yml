# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A new group membership applies only to new logins, so close the open SSH connection.
- name: Log in again
  ansible.builtin.meta: reset_connection

- name: Confirm sudo
  block:
    - name: Become root with the new sudo access
      become: true
      ansible.builtin.raw: "true"
      changed_when: false
  rescue:
    - name: Report that sudo needs a password
      ansible.builtin.fail:
        msg: >-
          The SSH user '{{ __prepare_host.login }}' was granted sudo, but it could not become root with the
          given credentials: {{ ansible_failed_result.msg | default('become failed') }}. Pass its password with -K
          or ansible_become_password, or set prepare_passwordless_sudo to true, and run again.

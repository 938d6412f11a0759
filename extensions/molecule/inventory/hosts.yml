# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Each group is named after a scenario, and its hosts are up only while that scenario runs.
k8s_cluster:
  children:
    default:
      hosts:
        d1:
          ip: 10.91.1.11
        d2:
          ip: 10.91.1.12
    alternative:
      hosts:
        a1:
          ip: 10.91.2.11
          prepare_grant_via: su
          prepare_su_password: root
        a2.molecule.test:
          ip: 10.91.2.12
      vars:
        prepare_passwordless_sudo: true
        prepare_cluster_hosts: true
        prepare_sshd_max_sessions: 64
        prepare_sshd_max_startups: "100:30:200"
  vars:
    ansible_host: "{{ ip }}"
    ansible_python_interpreter: /usr/bin/python3
    molecule_logins: >-
      {{ lookup('ansible.builtin.file', inventory_dir ~ '/../../../.lab/molecule/vars.yml') | from_yaml }}
    ansible_user: "{{ molecule_logins.ansible_user }}"
    ansible_ssh_private_key_file: "{{ molecule_logins.ansible_ssh_private_key_file }}"
    ansible_ssh_common_args: "{{ molecule_logins.ansible_ssh_common_args }}"

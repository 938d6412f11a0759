---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
firewall:
  hosts:
    f1:
      prepare_firewall: ufw
    f2:
      prepare_firewall: firewalld
      molecule_bastion: -J f1
  vars:
    ansible_python_interpreter: /usr/bin/python3
    ansible_ssh_timeout: 120
    ansible_pipelining: true
    # Give the SSH port only as an ssh argument, not as ansible_port, to test that the prepare role detects the port on
    # the host.
    ansible_ssh_common_args: >-
      -F {{ inventory_dir }}/../../../../.lab/molecule-firewall/ssh_config -o Port=2222
      {{ molecule_bastion | default('') }}
    prepare_firewall_sources: [10.132.1.8/29]
    prepare_firewall_ports: [443/tcp]

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
name: molecule-firewall
hosts:
  - {name: f1, address: 10.132.1.11, services: [second_ssh_port]}
  - {name: f2, address: 10.132.1.12, services: [second_ssh_port, firewalld_archive]}

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Five hosts in three subnets, three of them with a realistic fault.
name: demo
hosts:
  - {name: node-10-77-1-11, address: 10.77.1.11}
  - {name: node-10-77-1-12, address: 10.77.1.12, faults: [no_sudo]}
  - {name: node-10-77-2-11, address: 10.77.2.11, faults: [slow_sudo]}
  - {name: node-10-77-1-13, address: 10.77.1.13}
  - {name: node-10-77-3-11, address: 10.77.3.11, faults: [wrong_hostname]}

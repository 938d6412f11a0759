---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
requires_ansible: ">=2.17.3"
action_groups:
  checks:
    - hostname_check
    - node_probe
    - ssh_latency
    - sudo_check

---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Apply the role to a prepared host
  hosts: containers
  gather_facts: false
  roles:
    - k8n.cluster.prepare
    - motd

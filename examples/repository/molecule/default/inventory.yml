---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
containers:
  hosts:
    example-node:
      ansible_connection: containers.podman.podman
      ip: 192.0.2.10
      # A container uses the clock of the machine that runs it.
      prepare_time_sync: false

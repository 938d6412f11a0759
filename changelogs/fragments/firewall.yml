---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - prepare - ``prepare_firewall`` sets up ufw or firewalld for the cluster and keeps SSH reachable.
bugfixes:
  - preflight - ``firewall_active`` also checks pod and Service traffic, forwarding and IPv6. Its fix no longer leaves
    pods cut off, and names the firewalld zone of the interface.

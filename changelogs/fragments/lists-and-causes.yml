---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - ip_list - reads CSV and other tables, ``/etc/hosts`` lines, JSON, Terraform lists and shell arrays, and warns if a
    plain list looks like two address columns.
  - init, up - ``k8n_nodes`` accepts the path of a file.
  - preflight - ``cloud_init_overwrites`` warns if cloud-init can undo ``prepare`` at the next boot.
  - progress - explains failures of network plugins, package repositories, drains, webhooks and kernel modules.
bugfixes:
  - preflight - ``pod_network_overlap`` accepts a pod route that a removed node left behind.
  - ip_list - a comment no longer hides the rest of a file with CR line endings, and a name such as
    ``db1.dc-1.example.com`` is no longer taken for a range.
  - preflight - a disabled memory or cpu cgroup controller also blocks on joined nodes, and if ``SystemVerification``
    is ignored.
  - progress - shows the HTTP status of a failed download, and no longer reports rate limits or certificate errors as
    an unreachable server.

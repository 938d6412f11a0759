---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - playbooks - an imported playbook is skipped if ``--limit`` has no host of the cluster, or if ``--tags`` names no
    tag of the import, of this collection or of Kubespray. Before, it failed the other hosts, or took the lock and ran
    its checks.

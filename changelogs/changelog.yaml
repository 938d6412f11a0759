---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
ancestor: null
releases:
  0.1.0:
    changes:
      release_summary: First release. Builds an inventory from IP addresses, checks and prepares the hosts, deploys
        with Kubespray, and scales, upgrades and repairs the cluster with ``plan`` and ``apply``.
    release_date: '2026-12-30'

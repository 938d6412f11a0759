# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: closing_snapshot
short_description: End an operation with a snapshot (building block)
version_added: 0.4.0
author:
  - The k8n maintainers (@k8n)
description:
  - Runs C(k8n.cluster.snapshot) as a child run if the newest snapshot lacks the cluster's keys, hosts, versions or
    settings. If that run fails, it prints a warning.
  - It does nothing in a child run, with C(--limit), without C(.k8n/deployed.json), or if C(k8n_snapshot_after_change)
    is false.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    details: Nothing runs.
options:
  operation:
    description: The playbook that ends.
    type: str
    required: true
    choices: [apply, deploy, restore]
  force:
    description: Take a snapshot without comparing the newest one.
    type: bool
    default: false
  rotate:
    description: Delete old automatic snapshots according to C(k8n_snapshots_kept).
    type: bool
    default: true
  probes:
    description: The result of C(k8n.cluster.cluster_probe) for each host, or the name of the registered variable.
    type: raw
    default: {}
"""

EXAMPLES = r"""
- name: Take a snapshot of the changed cluster
  k8n.cluster.closing_snapshot:
    operation: deploy
  run_once: true
"""

RETURN = r"""
taken:
  description: Whether a snapshot was stored.
  type: bool
  returned: success
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_guard
short_description: Refuse the hosts of another cluster (building block)
version_added: 0.6.0
author:
  - The k8n maintainers (@k8n)
description:
  - Compares the CAs on the hosts with those in C(.k8n/deployed.json). Run it once.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  probes:
    description: The name of the registered result of C(k8n.cluster.restore_probe).
    type: raw
    required: true
  mixed:
    description: Whether to accept such hosts if another host belongs to the recorded cluster.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Refuse the hosts of another cluster
  k8n.cluster.__internal.guards.cluster_guard:
    probes: installed
  run_once: true
"""

RETURN = r"""
compared:
  description: The hosts that have a CA to compare.
  returned: success
  type: list
  elements: str
  sample: [node1]
"""

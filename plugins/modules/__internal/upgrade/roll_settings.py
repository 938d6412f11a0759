#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: roll_settings
short_description: Read the options that protect workloads in an upgrade (building block)
version_added: 0.3.0
author:
  - The k8n maintainers (@k8n)
description:
  - Validates C(k8n_workload_timeout), C(k8n_accept_workloads) and C(k8n_workload_gate).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  upgraded:
    description: Hosts to record as finished in a step of C(k8n.cluster.apply), so that a resume skips them.
    type: list
    elements: str
    default: []
    version_added: 0.4.0
"""

EXAMPLES = r"""
- name: Read the options that protect workloads in an upgrade
  k8n.cluster.roll_settings:
  run_once: true
  register: roll
"""

RETURN = r"""
gate:
  description: The values of those variables.
  returned: success
  type: dict
  sample: {timeout: 600, accepted: [], tasks: ""}
nodes:
  description: The node name of each host of the play.
  returned: success
  type: dict
  sample: {node1: node1}
hook:
  description: The task file to append to Kubespray's C(post_upgrade_hooks).
  returned: success
  type: str
  sample: /srv/k8n/playbooks/tasks/after_node_upgrade.yml
"""

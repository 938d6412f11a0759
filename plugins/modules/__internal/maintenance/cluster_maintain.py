#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_maintain
short_description: Plan and run rolling maintenance (building block)
version_added: 0.2.0
author:
  - The k8n maintainers (@k8n)
description:
  - The core of the playbook C(k8n.cluster.maintain). It reads that playbook's variables, prints the plan, and
    maintains the hosts of the play through child runs of C(ansible-playbook). Check mode stops after the plan.
  - It records its progress in C(.k8n/maintain.json) and resumes from there.
  - Run it once, with C(run_once).
extends_documentation_fragment:
  - k8n.cluster.attributes.changes
  - k8n.cluster.building_block
options:
  report_to:
    description: In a child run, only write the registered results to this temporary file for the parent run.
    type: path
  validate_only:
    description: Only check the variables, without contacting a host.
    type: bool
    default: false
    version_added: 0.3.0
"""

EXAMPLES = r"""
- name: Maintain the hosts of this play
  k8n.cluster.cluster_maintain:
  run_once: true
"""

RETURN = r"""
hosts:
  description: The hosts that this run maintained, or would maintain in check mode, in order.
  returned: success
  type: list
  elements: str
"""

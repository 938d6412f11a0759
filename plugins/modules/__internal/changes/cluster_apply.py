# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_apply
short_description: Run the steps of a saved plan (building block)
version_added: 0.2.0
author:
  - The k8n maintainers (@k8n)
description:
  - Runs each step through child C(ansible-playbook) processes on the control node, and stops at the first failure.
  - It neither validates the plan nor locks the cluster. The playbook C(k8n.cluster.apply) does both first.
  - A child run inherits the options and passwords of this run and the C(vars) of the play, and its output is live.
    It stops if this run is interrupted or killed.
  - If C(k8n_batch_runners) is an extra variable or a variable of the play, those machines add and upgrade the workers.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    details: No step runs.
  diff_mode:
    support: none
    details: It returns no diff of its own.
options:
  path:
    description: The plan file, as returned by C(k8n.cluster.cluster_plan). If empty, nothing runs.
    type: path
    required: true
"""

EXAMPLES = r"""
- name: Run the steps
  k8n.cluster.cluster_apply:
    path: "{{ plan.path if plan.go else '' }}"
  run_once: true
"""

RETURN = r"""
steps:
  description: The titles of the plan's steps.
  type: list
  elements: str
  returned: unless the plan cannot be read
  sample: [Add the worker node-10-10-1-5]
took_snapshot:
  description: Whether a step took a snapshot.
  type: bool
  returned: if one did
  version_added: 0.4.0
rc:
  description: The exit status of the child run that failed, or V(0).
  type: int
  returned: success, or if a child run failed
  sample: 0
"""

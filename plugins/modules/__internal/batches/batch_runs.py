# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: batch_runs
short_description: Run batches on remote runners (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Sends each batch planned by C(k8n.cluster.batches) that has no report yet to a runner machine. C(ansible-runner)
    runs the batch there, and the report is copied back to O(src). If every batch already has a report, all batches
    run again.
  - If a runner becomes unavailable, its batch moves to another runner. A failed batch does not stop the others.
  - Each runner receives the current cluster directory, the collections and the secrets of this run. They are removed
    from the runner after each batch.
  - Audit batches need a fact cache that all runners can reach, such as Redis or a shared directory.
  - See C(docs/automation.md) for the runner requirements.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    support: none
    details: It is skipped in check mode.
requirements:
  - ansible-runner on the control node and the runner machines
options:
  src:
    description: The directory created by C(k8n.cluster.batches).
    type: path
    required: true
  runners:
    description:
      - The runner machines as SSH destinations, such as V(admin@10.9.0.1). List a machine twice to run two batches on
        it at a time.
      - An entry can also be a command that reads the output of C(ansible-runner transmit) and behaves like
        C(ansible-runner worker).
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Run the batches on two machines
  k8n.cluster.batch_runs:
    src: batches
    runners: [admin@10.9.0.1, admin@10.9.0.2]
"""

RETURN = r"""
without_report:
  description: How many batches still have no report.
  returned: success
  type: int
  sample: 0
"""

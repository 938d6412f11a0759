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
  - Sends each batch that M(k8n.cluster.batches) has planned, and that has no report since then, to one of several
    machines. There C(ansible-runner) runs it, and the report comes back into the folder. Where each batch has its
    report, all run again.
  - A machine that is lost gives its batch to another one. A batch that fails does not stop the others.
  - Each machine gets the cluster directory in which this runs, the collections, and the secrets that this run was
    given. What it gets is removed there at the end of each batch.
  - The batches of an audit need a fact cache that all machines reach, such as redis or a folder on a share.
  - The guide C(docs/automation.md) says what such a machine needs.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    support: none
    details: It is skipped in check mode.
requirements:
  - ansible-runner, on the control node and on the other machines
seealso:
  - module: k8n.cluster.batches
  - module: k8n.cluster.batch_reports
options:
  src:
    description: The folder that M(k8n.cluster.batches) has written.
    type: path
    required: true
  runners:
    description:
      - The machines, each by its name for C(ssh), such as V(admin@10.9.0.1). One that is named twice runs two batches
        at a time.
      - In place of a name, a command that reads what C(ansible-runner transmit) writes, and answers as C(ansible-runner
        worker) does.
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

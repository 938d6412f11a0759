# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: batches
short_description: Split the inventory into batches (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - The control plane and etcd come first, then the workers, of which each batch has its share of each zone.
  - Prints a table, and with O(dest) writes the batches as JSON, as files for C(--limit) and as a script that runs them.
    The guide C(docs/automation.md) has an example.
  - Works on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    details: It writes no file.
seealso:
  - module: k8n.cluster.batch_reports
options:
  size:
    description:
      - How many hosts a batch has at most. It has fewer where this machine has not enough free memory.
      - By default it grows with the inventory, which each batch reads whole. It is 100 for up to about 500 hosts, 150
        for 1,000, and 550 for 5,000.
    type: int
  playbook:
    description:
      - The playbook that runs for each batch.
      - With any other, except C(k8n.cluster.audit) and C(k8n.cluster.verify), each host of etcd and the control plane
        has a batch of its own, since the playbook may interrupt it.
      - Before C(k8n.cluster.kubespray), or a playbook of C(kubernetes_sigs.kubespray), the script gathers the facts of
        all hosts.
    type: str
    default: k8n.cluster.preflight
  dest:
    description: The folder for the files, readable by its owner only. Without it none is written.
    type: path
"""

EXAMPLES = r"""
- name: Divide the hosts into batches
  k8n.cluster.batches:
    dest: batches
"""

RETURN = r"""
batches:
  description: The names of the hosts of each batch.
  returned: success
  type: list
  elements: list
  sample: [[cp1, cp2, cp3], [node1, node3], [node2, node4]]
"""

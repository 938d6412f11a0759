# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: batches
short_description: Split the inventory into batches
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Control plane and etcd hosts come first. The workers of each zone are spread evenly across the batches.
  - Prints a table, and with O(dest) writes the batches as JSON, as files for C(--limit) and as a script that runs them.
    The guide C(docs/large-sites.md) has an example.
  - Runs on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
attributes:
  check_mode:
    details: It writes no file.
options:
  size:
    description:
      - Maximum number of hosts per batch. Batches are smaller if the control node is low on memory.
      - The default grows with the inventory, because every batch loads the whole inventory. It is 100 for up to about
        500 hosts, 150 for 1,000, and 550 for 5,000.
    type: int
  playbook:
    description:
      - The playbook that runs for each batch.
      - For playbooks other than C(k8n.cluster.preflight), C(k8n.cluster.audit) and C(k8n.cluster.verify), each etcd
        and control plane host gets its own batch, because the playbook may disrupt the host.
      - For C(k8n.cluster.kubespray) and the C(kubernetes_sigs.kubespray) playbooks, the generated script first
        gathers facts from all hosts.
    type: str
    default: k8n.cluster.preflight
  dest:
    description: The output directory, readable only by its owner. If omitted, no files are written.
    type: path
"""

EXAMPLES = r"""
- name: Divide the hosts into batches
  k8n.cluster.batches:
    dest: batches
"""

RETURN = r"""
batches:
  description: The host names in each batch.
  returned: success
  type: list
  elements: list
  sample: [[cp1, cp2, cp3], [node1, node3], [node2, node4]]
"""

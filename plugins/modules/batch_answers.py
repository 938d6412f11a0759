# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: batch_answers
short_description: Save the check results of a batch (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Writes what tasks have registered on the hosts of the play into C(answers.json), readable by its owner only. The
    playbooks C(k8n.cluster.verify) and C(k8n.cluster.audit) do so in a batch, and C(k8n.cluster.merge) judges the
    answers of all batches together.
  - Works on the control node and contacts no host. Run it once, with C(run_once).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    details: It writes no file.
seealso:
  - module: k8n.cluster.batches
  - module: k8n.cluster.batch_reports
options:
  results:
    description:
      - By the names that M(k8n.cluster.batch_reports) returns them by, the names that the results of each host are
        registered by.
      - A host that lacks one of them is left out.
    type: dict
    required: true
  started:
    description:
      - When the hosts began to be asked, in ISO 8601 in UTC, such as V(2026-11-30T09:00:00Z).
      - Without it, the moment in which this module runs.
    type: str
    default: ""
  dest:
    description: The folder for the file.
    type: path
    required: true
"""

EXAMPLES = r"""
- name: Ask every host
  k8n.cluster.cluster_probe:
    name: "{{ inventory_hostname }}"
    node: true
  become: true
  register: probe

- name: Keep what they answered
  k8n.cluster.batch_answers:
    results: {probes: probe}
    dest: batches/1
  run_once: true
"""

RETURN = r"""
path:
  description: The file, V(null) in check mode.
  returned: success
  type: str
  sample: batches/1/answers.json
"""

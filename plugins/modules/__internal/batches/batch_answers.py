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
  - Writes the registered results of the play's hosts to C(answers.json), readable only by its owner. The playbooks
    C(k8n.cluster.verify) and C(k8n.cluster.audit) do this for each batch, and C(k8n.cluster.merge) evaluates all
    batches together.
  - Runs on the control node and contacts no host. Run it once, with C(run_once).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    details: It writes no file.
options:
  results:
    description:
      - The results to save. Each key is a return value of C(k8n.cluster.batch_reports), and each value is the name of
        a registered variable.
      - Hosts that lack any of the registered variables are omitted.
    type: dict
    required: true
  started:
    description:
      - The time when probing started, as an ISO 8601 UTC timestamp such as V(2026-11-30T09:00:00Z).
      - Defaults to the current time.
    type: str
    default: ""
  dest:
    description: The directory to write C(answers.json) to.
    type: path
    required: true
"""

EXAMPLES = r"""
- name: Probe every host
  k8n.cluster.cluster_probe:
    name: "{{ inventory_hostname }}"
    node: true
  become: true
  register: probe

- name: Save the results
  k8n.cluster.batch_answers:
    results: {probes: probe}
    dest: batches/1
  run_once: true
"""

RETURN = r"""
path:
  description: Path of the results file, or V(null) in check mode.
  returned: success
  type: str
  sample: batches/1/answers.json
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: batch_reports
short_description: Read the saved results of all batches (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Returns the saved task results in their original format, so that the playbook C(k8n.cluster.merge) can compare and
    report on all hosts as in a single run.
  - Lists hosts that were not checked or were checked at a different address, and batches that ran more than an hour
    ago.
  - Runs on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  src:
    description: The directory created by C(k8n.cluster.batches).
    type: path
    required: true
"""

EXAMPLES = r"""
- name: Read the results of the batches
  k8n.cluster.batch_reports:
    src: batches
"""

RETURN = r"""
playbook:
  description: The playbook that the batches ran.
  returned: success
  type: str
  sample: k8n.cluster.preflight
probes:
  description:
    - Per-host results of M(k8n.cluster.node_probe) if RV(playbook) is C(k8n.cluster.preflight), or of
      C(k8n.cluster.cluster_probe) if it is C(k8n.cluster.verify).
    - If this module's result is registered as C(NAME), you can pass C(NAME.probes) to options that accept a variable
      name. The same applies to RV(states) and RV(commands).
  returned: after C(k8n.cluster.preflight) or C(k8n.cluster.verify)
  type: dict
states:
  description: Per-host results of C(k8n.cluster.kubeadm_state).
  returned: after C(k8n.cluster.verify)
  type: dict
workload:
  description: Per-host results of the probe step of C(k8n.cluster.workload_test).
  returned: after C(k8n.cluster.verify)
  type: dict
  version_added: 0.2.0
commands:
  description: Per-host results of C(k8n.cluster.kubespray_commands).
  returned: after C(k8n.cluster.audit)
  type: dict
left_out:
  description: The hosts that have no saved results.
  returned: success
  type: list
  elements: str
started:
  description: The start time of the first batch, as an ISO 8601 UTC timestamp.
  returned: success
  type: str
  sample: "2026-12-19T18:00:00Z"
asked_since:
  description:
    - The probe start time, adjusted as if all batches had run concurrently and just finished, as an ISO 8601 UTC
      timestamp.
    - The clock readings in RV(probes) are also adjusted to the present, for C(k8n.cluster.cluster_check).
  returned: success
  type: str
  sample: "2026-12-19T18:40:00Z"
missing:
  description: One message for each batch that lacks results for some of its hosts.
  returned: success
  type: list
  elements: str
old:
  description: One message for each batch that ran more than an hour ago.
  returned: success
  type: list
  elements: str
"""

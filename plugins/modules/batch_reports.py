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
  - Returns it as the tasks of the batches had, so that the hosts can be compared, judged and reported as if one run had
    looked at all of them. The playbook C(k8n.cluster.merge) does that.
  - Prints which hosts no batch has looked at, or at another address, and which batches ran more than an hour ago.
  - Works on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
seealso:
  - module: k8n.cluster.batches
  - module: k8n.cluster.batch_answers
  - module: k8n.cluster.preflight_report
options:
  src:
    description: The folder that M(k8n.cluster.batches) has written.
    type: path
    required: true
"""

EXAMPLES = r"""
- name: Read what the batches have left
  k8n.cluster.batch_reports:
    src: batches
"""

RETURN = r"""
playbook:
  description: What ran in the batches.
  returned: success
  type: str
  sample: k8n.cluster.preflight
probes:
  description:
    - For each host what M(k8n.cluster.node_probe) had returned, where RV(playbook) is C(k8n.cluster.preflight), and
      M(k8n.cluster.cluster_probe), where it is C(k8n.cluster.verify).
    - Options that take the results of all hosts by name take this one as C(NAME.probes), where a task has registered
      it as C(NAME); likewise RV(states) and RV(commands).
  returned: after these playbooks
  type: dict
states:
  description: For each host what M(k8n.cluster.kubeadm_state) had returned.
  returned: after C(k8n.cluster.verify)
  type: dict
workload:
  description: For each host the result of the probe step of M(k8n.cluster.workload_test).
  returned: after C(k8n.cluster.verify)
  type: dict
  version_added: 0.2.0
commands:
  description: For each host what M(k8n.cluster.kubespray_commands) had returned.
  returned: after C(k8n.cluster.audit)
  type: dict
left_out:
  description: The hosts of which there is nothing.
  returned: success
  type: list
  elements: str
started:
  description: When the first batch began, in UTC and ISO 8601.
  returned: success
  type: str
  sample: "2026-12-19T18:00:00Z"
asked_since:
  description:
    - Since when the hosts were asked, had all batches begun at once and ended now, in UTC and ISO 8601.
    - The clocks in RV(probes) are those that the hosts would have now, for M(k8n.cluster.cluster_check).
  returned: success
  type: str
  sample: "2026-12-19T18:40:00Z"
missing:
  description: A sentence for each batch that has no report of some of its hosts.
  returned: success
  type: list
  elements: str
old:
  description: A sentence for each batch that ran more than an hour ago.
  returned: success
  type: list
  elements: str
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: quorum
short_description: Report the fault tolerance of the etcd members
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Reports how many etcd members can fail, and whether quorum survives the loss or network partition of each zone and
    each pair of members. Proposes the best placement on the same hosts.
  - An even number of members tolerates no more failures than one member fewer, and allows partitions in which neither
    side has quorum. It does not cause split brain. It is a blocking finding unless accepted by C(allow_even_etcd) in
    the inventory, or by C(even_etcd) in C(k8n_waivers) or C(k8n_checks).
  - Runs on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
options:
  members:
    description: The etcd members. The default is the group C(etcd), otherwise C(kube_control_plane).
    type: list
    elements: str
  zones:
    description:
      - Maps each host to its zone (failure domain).
      - Defaults to the host's C(k8n_zone), otherwise the /24 or /64 subnet of its C(ip) or C(ansible_host).
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Compute the fault tolerance of etcd
  k8n.cluster.quorum:
  register: quorum
  run_once: true

- name: Fail unless etcd survives the loss of any zone
  ansible.builtin.assert:
    that: quorum.zones | rejectattr('if_lost', 'equalto', 'keeps quorum') | length == 0
    fail_msg: "Better: {{ quorum.best }}"
  run_once: true
"""

RETURN = r"""
members:
  description: The etcd members.
  type: list
  elements: str
  returned: success
majority:
  description: Quorum, the number of members needed to commit a write.
  type: int
  returned: success
  sample: 2
losses:
  description: Number of member failures that etcd tolerates.
  type: int
  returned: success
  sample: 1
zones:
  description: Effect of a failure of each zone that has members.
  type: list
  elements: dict
  returned: success
  contains:
    zone:
      description: Name of the zone.
      type: str
    members:
      description: The members in the zone.
      type: list
      elements: str
    if_lost: &lost
      description: Whether etcd keeps quorum without these members.
      type: str
      choices: [keeps quorum, loses quorum]
    if_cut_off: &cut_off
      description: Which side keeps quorum if these members are partitioned from the others.
      type: str
      choices: [the rest has the majority, the cut-off side has the majority, no side has a majority]
pairs:
  description: Effect of a failure of each pair of members.
  type: list
  elements: dict
  returned: success
  contains:
    members:
      description: The two members.
      type: list
      elements: str
    if_lost: *lost
    if_cut_off: *cut_off
even:
  description: Explanation of the trade-off if the number of members is even, otherwise null.
  type: str
  returned: success
best:
  description:
    - Inventory setting with the best placement on the same hosts, or null if the placement is already the best.
  type: str
  returned: success
  sample: "etcd: [node-10-10-1-3, node-10-10-2-3, node-10-10-3-3]"
problems:
  description: Findings for the preflight report.
  type: list
  elements: dict
  returned: success
  contains:
    id:
      description: V(even_etcd), V(zone_loss) or V(etcd_not_pinned).
      type: str
    severity:
      description: Whether the problem is blocking.
      type: str
      choices: [block, warn]
    message:
      description: What was found and what is required.
      type: str
    fix:
      description: How to fix the problem.
      type: str
    commands:
      description: The commands at the end of the fix, each with C(line), C(where), C(user) and C(purpose).
      returned: when the fix has commands
      type: list
      elements: dict
      version_added: 0.2.0
passed:
  description: Ids of the checks that passed.
  returned: success
  type: list
  elements: str
  sample: [etcd_members, even_etcd]
unknown:
  description: The checks that could not be evaluated.
  returned: success
  type: list
  elements: dict
  contains: &check
    id:
      description: The check id.
      type: str
    reason:
      description: The reason, in one sentence.
      type: str
  sample:
    - id: zone_loss
      reason: The zone of n1 is not known.
not_applicable:
  description: The checks that do not apply.
  returned: success
  type: list
  elements: dict
  contains: *check
  sample: []
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_lock
short_description: Allow one change at a time per cluster (building block)
version_added: 0.2.0
author:
  - The k8n maintainers (@k8n)
description:
  - Keeps a lease file on each host, in C(/tmp) or the directory set in C(k8n_lock_dir). It needs neither sudo nor
    Python on the hosts, and never reports a change.
  - A process on the control node renews each lease, and removes it when the run ends for any reason.
  - Leases whose IDs are in the extra variable C(k8n_break_lock) are ignored. The steps of C(k8n.cluster.cluster_apply)
    share the lock of their parent run.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    details: No lock is taken.
  diff_mode:
    support: none
    details: It returns no diff of its own.
options:
  state:
    description:
      - V(claimed) tries to take the lease on the task's host. Claim hosts one at a time, in sorted order.
      - V(locked) checks the results of the claims. If another run holds a lease on any host, the task releases its
        own leases and fails.
      - V(idle) waits for the commands that an unfinished operation has left running on the task's host. It needs
        C(ps), and was added in 0.4.0.
      - V(released) removes this run's leases.
    type: str
    choices: [claimed, locked, idle, released]
    required: true
  required:
    description: Whether O(state=locked) also fails if no lease could be written because every host was unreachable or
      denied the write.
    type: bool
    default: true
"""

EXAMPLES = r"""
- name: Claim the control plane hosts
  k8n.cluster.cluster_lock:
    state: claimed
  loop: "{{ groups['kube_control_plane'] | sort }}"
  delegate_to: "{{ item }}"
  run_once: true

- name: Stop if another run holds the lock
  k8n.cluster.cluster_lock:
    state: locked
  run_once: true
"""

RETURN = r"""
hosts:
  description: With O(state=locked), the hosts on which this run took a lease. Otherwise empty.
  type: list
  elements: str
  returned: success
  sample: [node-10-10-1-2]
resumes:
  description: Whether the cluster directory records an unfinished operation, whose commands may still run.
  type: bool
  returned: if O(state=locked) has taken the lock
  version_added: 0.4.0
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: preflight_settings
short_description: Read and validate the variables that configure checks (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Validates each host's C(k8n_checks) and C(k8n_thresholds), and the variables that apply to the whole run. All
    errors are reported together, with the value found, the value expected and, if only some hosts are affected, their
    names.
  - The variables can be set in the inventory, C(group_vars), C(host_vars), the play or on the command line. Facts
    with these names are ignored with a warning, so that a host cannot control what is checked or where the control
    node writes.
  - C(k8n_checks) maps check ids to V(off), V(warn) or V(block). C(k8n_thresholds) maps threshold names to positive
    numbers. See C(docs/reference.md) for the ids and names. A check listed in C(k8n_waivers) has the level V(warn).
  - Runs on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  all_hosts:
    description: Whether to warn of an extra variable C(k8n_hosts) that leaves out cluster hosts. Set it in a playbook
      that does not read that variable.
    type: bool
    default: false
    version_added: 0.3.0
  hosts:
    description: The hosts whose variables are read.
    type: list
    elements: str
    required: true
seealso:
  - module: k8n.cluster.node_probe
"""

EXAMPLES = r"""
- name: Validate the check settings before contacting any host
  k8n.cluster.preflight_settings:
    hosts: "{{ ansible_play_hosts }}"
  run_once: true
"""

RETURN = r"""
started:
  description: The current time as an ISO 8601 UTC timestamp, which C(k8n.cluster.preflight_report) uses as the start
    of the run.
  type: str
  returned: success
  sample: "2026-11-25T09:30:00Z"
levels:
  description:
    - The severity overrides from C(k8n_checks) and C(k8n_waivers) for each host that differs from RV(run). Used by
      C(k8n.cluster.preflight_report).
  type: dict
  returned: success
  sample:
    node-10-10-1-3: {"swap_on": "off"}
thresholds:
  description:
    - The non-default C(k8n_thresholds) of each host whose checks or thresholds differ from RV(run).
  type: dict
  returned: success
  sample:
    node-10-10-1-3: {"etcd_fsync_p99_ms": 20.0}
run:
  description: The settings for the whole run, taken from the first host in O(hosts).
  type: dict
  returned: success
  contains:
    levels:
      description: The value of C(k8n_checks).
      type: dict
    thresholds:
      description: The value of C(k8n_thresholds).
      type: dict
    report_dir:
      description: C(k8n_report_dir), V(null) if there is none.
      type: str
    batch:
      description: The value of C(k8n_batch). If V(true), checks that need all hosts are deferred to the playbook
        C(merge).
      type: bool
    between:
      description: C(k8n_between).
      type: bool
    fetch_kubeconfig:
      description: C(k8n_fetch_kubeconfig).
      type: bool
    probe_timeout:
      description: C(k8n_probe_timeout), in seconds.
      type: int
    verify_workload:
      description: C(k8n_verify_workload).
      type: bool
      version_added: 0.2.0
    verify_wait_seconds:
      description: C(k8n_verify_wait_seconds), V(null) if it is not set.
      type: float
etcd_members:
  description: The current or future etcd members. With kubeadm-managed etcd, these are the control plane hosts.
  type: list
  elements: str
  returned: success
  sample: [node-10-10-1-3]
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_check
short_description: Check a running cluster against the inventory (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Compares the C(k8n.cluster.cluster_probe) results of all hosts with the inventory. It checks that etcd members,
    control plane hosts and nodes match their groups and are healthy, no certificate expires soon, Kubespray's kernel
    settings are in effect, cluster DNS responds, and nothing prevents pods from being scheduled.
  - A check that fails because of another finding is listed in C(unknown), with a reference to that finding.
  - A check that could not be evaluated is listed in C(unknown) with the reason, and never counts as passed.
  - Findings never make the task fail.
  - Runs on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  backups:
    description: Whether to warn if there is no snapshot, or if its only copy is on a cluster host.
    type: bool
    default: false
    version_added: 0.3.0
  probes:
    description:
      - Per-host results of C(k8n.cluster.cluster_probe), including unreachable hosts.
      - A cluster host that is in neither O(probes) nor O(left_out) is assumed to have failed earlier in the run, and
        is reported as a blocking problem.
      - Pass a dictionary keyed by host, or the name of the variable registered on the play's hosts.
    type: raw
    required: true
  left_out:
    description:
      - The cluster hosts that C(--limit) excludes from the run.
      - An excluded host appears in RV(hosts) only if another host reports a problem with it.
    type: list
    elements: str
    default: []
  started:
    description:
      - The time when probing started, as an ISO 8601 UTC timestamp such as V(2026-11-30T09:00:00Z). Host clocks are
        compared with each other and with the control node, allowing for the elapsed time.
      - Defaults to the current time.
    type: str
    default: ""
  thresholds:
    description:
      - Threshold overrides, in the format of C(k8n_thresholds). Invalid thresholds make the task fail.
      - C(etcd_database_percent) is the maximum size of the etcd database, as a percentage of its quota. The default
        is 80.
      - C(certificate_days) is the minimum remaining validity of a certificate, in days. The default is 30.
    type: dict
    default: {}
  workload:
    description:
      - Per-host results of the probe step of C(k8n.cluster.workload_test), in the same format as O(probes).
      - If omitted, the workload checks are not reported.
    type: raw
    version_added: 0.2.0
  checks:
    description:
      - The value of C(k8n_checks). If a check is disabled or lowered to a warning, blocking problems caused by the
        same fault are still reported. The severity overrides are applied by C(k8n.cluster.preflight_report).
    type: dict
    default: {}
    version_added: 0.2.0
  host_checks:
    description: Per-host severity overrides, which replace O(checks) for the listed hosts.
    type: dict
    default: {}
    version_added: 0.2.0
"""

EXAMPLES = r"""
- name: Judge
  k8n.cluster.cluster_check:
    probes: probe
  register: cluster
  run_once: true

- name: Fail if etcd is unhealthy
  ansible.builtin.assert:
    that: "'etcd_member_unhealthy' in cluster.hosts[item].passed"
  loop: "{{ groups['etcd'] }}"
  run_once: true
"""

RETURN = r"""
diagnosis:
  description: The situation of the cluster and the next action as C(text), and the C(hosts) that need
    recovery. For C(k8n.cluster.preflight_report).
  returned: except during a recovery
  type: dict
  version_added: 0.3.0
  sample: {text: "", hosts: []}
hosts:
  description: Check results for each cluster host.
  type: dict
  returned: success
  contains: &found
    problems:
      description: The problems found, each with C(id), C(severity), C(message) and C(fix).
      type: list
      elements: dict
    passed:
      description: The ids of the checks that passed.
      type: list
      elements: str
    unknown:
      description: The checks that could not be evaluated, each with C(id) and C(reason).
      type: list
      elements: dict
    skipped:
      description: The checks that do not apply, each with C(id) and C(reason).
      type: list
      elements: dict
  sample:
    node-10-10-1-3:
      problems:
        - id: etcd_member_unhealthy
          severity: block
          message: "This host's etcd member is not responding (etcd.service is inactive):
            Failed to get the status of endpoint
            https://127.0.0.1:2379 (context deadline exceeded). 2 of 3 members respond, quorum is 2: no other may fail."
          fix: |-
            Start etcd.
            Run on this host as root:
              systemctl start etcd
          commands:
            - {line: systemctl start etcd, where: this host, user: root, purpose: ""}
      passed: [etcd_member_missing, sysctl_not_loaded]
      unknown:
        - id: etcd_alarm
          reason: its etcd member does not answer.
      skipped: []
cluster:
  description: Cluster-wide check results, with the same keys as each entry of RV(hosts).
  type: dict
  returned: success
  contains: *found
  sample:
    problems: []
    passed: [etcd_member_foreign, etcd_no_leader, etcd_raft_terms_differ]
    unknown: []
    skipped: []
api_server:
  description:
    - The first control plane C(host) whose API server responds, and the C(address) that clients use to reach it.
    - V(null) if no API server responds.
  type: dict
  returned: success
  sample:
    host: node-10-10-1-3
    address: 10.10.1.3
workload:
  description: The outcome of the workload test, V(null) without O(workload).
  type: dict
  returned: success
  version_added: 0.2.0
  contains:
    status:
      description: The verdict.
      type: str
      choices: [passed, failed, incomplete, not_run]
    text:
      description: The verdict in one sentence.
      type: str
    failed_probes:
      description: The number of failed pod-to-pod probes from each node to each of its peers.
      type: dict
  sample: {status: not_run, text: "Traffic was not tested: verify ran in check mode.", failed_probes: {}}
to_read:
  description: The hosts whose logs may explain the blocking findings.
  returned: success
  type: list
  elements: str
  version_added: 0.5.0
  sample: []
objects:
  description: The API objects for C(k8n.cluster.host_drift) to record; V(null) if they are unknown.
  returned: success
  type: dict
  version_added: 0.5.0
etcd_names:
  description: The etcd member name of each etcd host.
  type: dict
  returned: always
  sample: {node1: etcd1}
nodes:
  description: The cluster's nodes. Empty if no API server responds.
  type: list
  elements: dict
  returned: success
  contains:
    name:
      description: The node name.
      type: str
    status:
      description: The node status, as shown by kubectl.
      type: str
    roles:
      description: The node's roles, sorted.
      type: list
      elements: str
    version:
      description: The kubelet version.
      type: str
    address:
      description: The node's first address.
      type: str
  sample:
    - {name: node-10-10-1-3, status: Ready, roles: [control-plane], version: v1.35.4, address: 10.10.1.3}
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: deployed_check
short_description: Compare the inventory with an existing cluster (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Detects differences between a running cluster and its inventory, which Kubespray does not check. It compares the
    control plane hosts and etcd members (including their order and first host), cluster name, address families, pod
    and service subnets, network plugin, container runtime, and Kubernetes and Kubespray versions.
  - Detects etcd or kubelet versions from an unfinished upgrade that the installed Kubespray would downgrade.
  - The cluster state comes from the control plane hosts and from C(.k8n/deployed.json) beside the inventory, which
    C(k8n.cluster.cluster_record) writes. Neither source is available before the first installation.
  - Runs on the control node and contacts no host. Run it once, with C(run_once). It never fails.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  probes:
    description:
      - Per-host results of M(k8n.cluster.node_probe) or C(k8n.cluster.kubeadm_state).
      - Pass a dictionary keyed by host, or the name of the variable registered on the play's hosts.
    type: raw
    required: true
  installed:
    description:
      - Per-host results of C(k8n.cluster.cluster_probe), whose CAs are compared with the recorded ones. Not needed if
        O(probes) has results of M(k8n.cluster.node_probe).
    type: raw
    default: {}
  settings:
    description:
      - The result of C(k8n.cluster.kubespray_settings).
      - Pass the dictionary or the name of the registered variable.
    type: raw
    default: {}
  recorded:
    description:
      - Whether to use C(.k8n/deployed.json). If V(false), the cluster state comes only from the hosts. The playbook
        C(k8n.cluster.adopt) sets this to V(false), because it writes that file.
    type: bool
    default: true
  planned:
    description:
      - The planned host list, in order, for inventory groups such as C(etcd). A group that exactly matches its
        planned list is not compared with the cluster.
      - The playbook C(k8n.cluster.apply) sets this option for planned changes.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Probe the control plane
  k8n.cluster.kubeadm_state:
  become: true
  register: state

- name: Read Kubespray's settings
  k8n.cluster.kubespray_settings:
  register: settings
  run_once: true

- name: Compare the cluster with the inventory
  k8n.cluster.deployed_check:
    probes: state
    settings: settings
  register: deployed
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
  description: Check results for each host that has an API server or etcd, with the same keys as RV(cluster).
  type: dict
  returned: always
  sample:
    node1:
      problems: []
      passed: [kubernetes_version_differs]
      unknown: []
      skipped: []
cluster:
  description: Cluster-wide check results.
  type: dict
  returned: always
  contains:
    problems:
      description: The problems found.
      type: list
      elements: dict
      contains:
        id:
          description: The check id.
          type: str
          sample: cluster_setting_changed
        severity:
          description: V(block) if Kubespray would fail or the cluster would not work, otherwise V(warn).
          type: str
          choices: [block, warn]
        message:
          description: What was found and what was expected.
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
      description: The ids of the checks that passed.
      type: list
      elements: str
      sample: [cluster_member_moved, kubespray_changed]
    unknown:
      description: The checks that could not be evaluated.
      type: list
      elements: dict
      contains: &check
        id:
          description: The check id.
          type: str
        reason:
          description: Why.
          type: str
    skipped:
      description: The checks that do not apply.
      type: list
      elements: dict
      contains: *check
upgrade:
  description:
    - Whether the Kubespray or Kubernetes version in C(.k8n/deployed.json) differs from what the installed Kubespray
      would deploy.
    - It remains V(true) until the upgrade has finished and is recorded.
  type: bool
  returned: always
"""

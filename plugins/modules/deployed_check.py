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
  - Finds where a live cluster and its inventory disagree, which no playbook of Kubespray does. These are the hosts of
    the control plane and the etcd members, their order and who is first, the cluster's name, address families, the
    networks of pods and services, the network plugin, the container engine, Kubernetes and Kubespray.
  - Finds an etcd or a kubelet that an unfinished upgrade has left, where this Kubespray would put an older one back.
  - What the cluster is comes from the control plane hosts themselves and from C(.k8n/deployed.json) beside the
    inventory, which M(k8n.cluster.cluster_record) writes. Before a first installation there is neither.
  - Works on the control node and contacts no host. Run it once, with C(run_once). It never fails.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
seealso:
  - module: k8n.cluster.cluster_record
  - module: k8n.cluster.kubeadm_state
options:
  probes:
    description:
      - For each host the registered result of its M(k8n.cluster.node_probe) or M(k8n.cluster.kubeadm_state).
      - The dictionary, or the name that the results are registered by, for those of all hosts of the play.
    type: raw
    required: true
  settings:
    description:
      - The result of M(k8n.cluster.kubespray_settings).
      - The dictionary, or the name that a task has registered it by.
    type: raw
    default: {}
  recorded:
    description:
      - Whether C(.k8n/deployed.json) counts. Without it only the hosts say what the cluster is, as the playbook
        C(k8n.cluster.adopt) wants it, which writes that file.
    type: bool
    default: true
  planned:
    description:
      - The hosts that groups of the inventory are about to get, in their order, such as C(etcd). While the inventory
        has exactly these, a group is compared with nothing.
      - The playbook C(k8n.cluster.apply) gives it for a change that was planned.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Look at the control plane
  k8n.cluster.kubeadm_state:
  become: true
  register: state

- name: Ask what Kubespray would install
  k8n.cluster.kubespray_settings:
  register: settings
  run_once: true

- name: Compare the two
  k8n.cluster.deployed_check:
    probes: state
    settings: settings
  register: deployed
  run_once: true
"""

RETURN = r"""
hosts:
  description: For each host with an API server or etcd what was found out about it, with the keys of RV(cluster).
  type: dict
  returned: always
  sample:
    node1:
      problems: []
      passed: [kubernetes_version_differs]
      unknown: []
      skipped: []
cluster:
  description: What was found out about the cluster as a whole.
  type: dict
  returned: always
  contains:
    problems:
      description: What is not as wanted.
      type: list
      elements: dict
      contains:
        id:
          description: The name of the check.
          type: str
          sample: cluster_setting_changed
        severity:
          description: V(block) if Kubespray would fail or the cluster would not work, else V(warn).
          type: str
          choices: [block, warn]
        message:
          description: What was found and what was wanted.
          type: str
        fix:
          description: What fixes it.
          type: str
        commands:
          description: The commands at the end of the fix, each with C(line), C(where), C(user) and C(purpose).
          returned: when the fix has commands
          type: list
          elements: dict
          version_added: 0.2.0
    passed:
      description: The names of the checks that found nothing.
      type: list
      elements: str
      sample: [cluster_member_moved, kubespray_changed]
    unknown:
      description: The checks that could not be made.
      type: list
      elements: dict
      contains: &check
        id:
          description: The name of the check.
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
    - Whether C(.k8n/deployed.json) names another Kubespray or Kubernetes than the installed Kubespray would bring.
    - It stays so until an upgrade has ended and was written down.
  type: bool
  returned: always
"""

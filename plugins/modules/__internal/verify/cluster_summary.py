# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_summary
short_description: Print the nodes and access details of a verified cluster (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Prints the nodes in the format of C(kubectl get nodes), the path of the admin kubeconfig, and the next steps. With
    P(k8n.cluster.progress#callback), the summary appears at the end of a successful run.
  - Runs on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  nodes:
    description: The C(nodes) returned by C(k8n.cluster.cluster_check).
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: The node name.
        type: str
        required: true
      status:
        description: The node status, as shown by kubectl.
        type: str
        required: true
      roles:
        description: The node's roles.
        type: list
        elements: str
        required: true
      version:
        description: The kubelet version.
        type: str
        required: true
      address:
        description: The node's first address.
        type: str
        required: true
  host:
    description: A control plane host whose API server responds.
    type: str
    required: true
  kubeconfig:
    description: Path of the admin kubeconfig on the control node. Empty if there is none.
    type: str
    default: ""
  workload:
    description: The verdict of the workload test, which C(k8n.cluster.cluster_check) returns as C(workload.text).
    type: str
    default: ""
    version_added: 0.2.0
"""

EXAMPLES = r"""
- name: Print the cluster summary
  k8n.cluster.cluster_summary:
    nodes: "{{ cluster.nodes }}"
    host: "{{ cluster.api_server.host }}"
  run_once: true
"""

RETURN = r"""
text:
  description: The summary text.
  type: str
  returned: success
  sample: "NODES\nNAME   STATUS  ROLES          VERSION  ADDRESS\nnode1  Ready   control-plane  v1.35.4  10.10.1.2"
"""

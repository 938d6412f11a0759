#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: drain_forecast
short_description: Predict the effect of draining nodes (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Reads all pods, nodes, PodDisruptionBudgets and PersistentVolumes from the local API server, and returns the effect
    of draining each node. It changes nothing.
  - Must run on a control plane host with root privileges (C(become)).
extends_documentation_fragment:
  - k8n.cluster.attributes.host
  - k8n.cluster.places.login
  - k8n.cluster.building_block
options:
  nodes:
    description: The names of the nodes.
    type: list
    elements: str
    required: true
  pod_selectors:
    description: For each node, a label selector that limits its drain, as Kubespray's C(drain_pod_selector) does.
    type: dict
    default: {}
    version_added: 0.2.0
  timeout:
    description: Timeout for each request, in seconds.
    type: float
    default: 10.0
"""

EXAMPLES = r"""
- name: Predict the effect of a drain
  k8n.cluster.drain_forecast:
    nodes: [node5]
  become: true
  register: forecast
"""

RETURN = r"""
nodes:
  description: The workloads that a drain would evict from each node, V(null) if the API server does not respond.
  returned: always
  type: dict
  sample:
    node5:
      pods: 12
      single: [default/web-7c5b]
      together: []
      spread: {default/ReplicaSet/web: 1, default/StatefulSet/db: 3}
      node: node5
      budgeted: [{budget: default/web, allowed: 1, spare: {node6: kubernetes.io/hostname=node6}}]
      lost: []
      data: [default/cache-0]
      bound: [default/db-0]
      forbidden: []
      overlapping: [{pod: default/db-0, budgets: [default/all, default/db]}]
errors:
  description: Why RV(nodes) is V(null).
  returned: always
  type: dict
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import LOGIN
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.drain import collect
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.kubernetes import Places


def main() -> None:
    """Return the drain forecast for each node."""
    module = AnsibleModule(
        argument_spec={
            "nodes": {"type": "list", "elements": "str", "required": True},
            "pod_selectors": {"type": "dict", "default": {}},
            **LOGIN,
            "timeout": {"type": "float", "default": 10.0},
        },
        supports_check_mode=True,
    )
    given = module.params
    places = Places(f"{given['bin_dir']}/kubectl", f"{given['kube_config_dir']}/admin.conf")
    module.exit_json(
        changed=False, **collect(places, given["nodes"], given["timeout"], given["pod_selectors"])
    )


if __name__ == "__main__":
    main()

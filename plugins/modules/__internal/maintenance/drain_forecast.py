#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: drain_forecast
short_description: Predict the effect of draining nodes
author: The k8n maintainers (@k8n)
description:
  - Reads all pods, nodes, PodDisruptionBudgets and PersistentVolumes from the local API server, and returns the effect
    of draining each node. It changes nothing.
  - Must run on a control plane host with root privileges (C(become)).
extends_documentation_fragment:
  - k8n.cluster.places.login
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
  timeout:
    description: Timeout for each request, in seconds.
    type: float
    default: 10.0
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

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
    places = Places.of(given)
    module.exit_json(
        changed=False, **collect(places, given["nodes"], given["timeout"], given["pod_selectors"])
    )


if __name__ == "__main__":
    main()

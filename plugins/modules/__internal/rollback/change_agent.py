#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: change_agent
short_description: Save, watch or restore a host during a change
author: The k8n maintainers (@k8n)
description:
  - The action C(change_step) builds the request and validates the result. This module must run as root.
extends_documentation_fragment:
  - k8n.cluster.places.login
options:
  change:
    description: The name of the directory with the copies.
    type: str
    required: true
  step:
    description: The step to run.
    type: str
    required: true
    choices:
      [save, watch, inspect, stable, difference, checkpoints, uncordon, start_pacing, end_pacing, restore_files,
       restore_objects]
  request:
    description: The input of the step. Its format is private.
    type: dict
    default: {}
  containerd_cfg_dir:
    description: Kubespray's variable C(containerd_cfg_dir).
    type: path
    default: /etc/containerd
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import CONFIGURED
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.observation import Host
from ansible_collections.k8n.cluster.plugins.module_utils._rollback.steps import STEPS, run


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "change": {"type": "str", "required": True},
            "step": {"type": "str", "required": True, "choices": list(STEPS)},
            "request": {"type": "dict", "default": {}},
            **CONFIGURED,
        }
    )
    given = module.params
    module.exit_json(**run(Host(given), given["change"], given["step"], given["request"]))


if __name__ == "__main__":
    main()

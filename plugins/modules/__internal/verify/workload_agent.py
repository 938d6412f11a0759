#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: workload_agent
short_description: Run a workload test step on a host
author: The k8n maintainers (@k8n)
description:
  - Internal to C(workload_test), which builds the request and validates the result. Do not call it
    directly.
  - Must run as root.
extends_documentation_fragment:
  - k8n.cluster.places.login
options:
  step:
    description: The step to run.
    type: str
    required: true
    choices: [create, listen, probe, delete]
  request:
    description: The input of the step. Its format is private.
    type: dict
    required: true
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import LOGIN
from ansible_collections.k8n.cluster.plugins.module_utils._workload.steps import STEPS, run


def main() -> None:
    """Run one step of the workload test."""
    module = AnsibleModule(
        argument_spec={
            "step": {"type": "str", "required": True, "choices": list(STEPS)},
            "request": {"type": "dict", "required": True},
            **LOGIN,
        }
    )
    request = {**module.params["request"], **{name: module.params[name] for name in LOGIN}}
    module.exit_json(changed=False, **run(module.params["step"], request))


if __name__ == "__main__":
    main()

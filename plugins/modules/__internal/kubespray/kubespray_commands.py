#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: kubespray_commands
short_description: Run Kubespray's command-based checks in one round trip
author: The k8n maintainers (@k8n)
description:
  - Runs the commands requested by C(kubespray_assertions) on a host. They come from Kubespray tasks that
    are marked read-only (C(changed_when) is false), such as the cgroup and ping tests.
  - A failed command is returned as a result and does not fail the task.
options:
  requests:
    description: This host's entry in the C(requests) returned by C(kubespray_assertions).
    type: list
    elements: dict
    required: true
    suboptions:
      kind:
        description: Whether to run a command or check that a file exists.
        type: str
        choices: [command, stat]
        required: true
      argv:
        description: The command and its arguments; no shell is involved.
        type: list
        elements: str
      path:
        description: The file to look for.
        type: str
  timeout:
    description: Timeout for each command, in seconds.
    type: float
    default: 20
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._commands import run_read_only


def main() -> None:
    """Run each read-only command or file stat in `requests`, and return the results."""
    module = AnsibleModule(
        argument_spec={
            "requests": {
                "type": "list",
                "elements": "dict",
                "required": True,
                "options": {
                    "kind": {"type": "str", "choices": ["command", "stat"], "required": True},
                    "argv": {"type": "list", "elements": "str"},
                    "path": {"type": "str"},
                },
                "required_if": [("kind", "command", ["argv"]), ("kind", "stat", ["path"])],
            },
            "timeout": {"type": "float", "default": 20},
        },
        supports_check_mode=True,
    )
    results = []
    for given in module.params["requests"]:
        request = {key: value for key, value in given.items() if value is not None}
        results.append(
            {"request": request, "result": run_read_only(request, module.params["timeout"])}
        )
    module.exit_json(changed=False, results=results)


if __name__ == "__main__":
    main()

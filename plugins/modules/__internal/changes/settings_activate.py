#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: settings_activate
short_description: Put changed settings into effect
author: The k8n maintainers (@k8n)
description:
  - Runs the follow-ups of a plan, and restarts what has not loaded its configuration. It needs C(become).
extends_documentation_fragment:
  - k8n.cluster.places.login
options:
  follow_ups:
    description: The follow-ups of a step in C(plan.json) that are for this host.
    type: list
    elements: dict
    default: []
  restart:
    description: Restart this host's systemd units and static pods, or the cluster's DaemonSets, if they need it.
    type: str
    choices: [components, daemon_sets]
  containerd_cfg_dir:
    description: Kubespray's variable C(containerd_cfg_dir).
    type: path
    default: /etc/containerd
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import CONFIGURED
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import activation
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.ask import AskError
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.observation import Host
from ansible_collections.k8n.cluster.plugins.module_utils._commands import CommandTimeoutError


def main() -> None:
    """Finish a settings change: clean up after Kubespray, and restart components with outdated configuration."""
    module = AnsibleModule(
        argument_spec={
            "follow_ups": {"type": "list", "elements": "dict", "default": []},
            "restart": {"type": "str", "choices": ["components", "daemon_sets"]},
            **CONFIGURED,
        },
        supports_check_mode=True,
    )
    host, restart = Host(module.params), module.params["restart"]
    try:
        done = [
            activation.follow_up(host, each, module.check_mode)
            for each in module.params["follow_ups"]
        ]
        work = (
            activation.restart_daemon_sets
            if restart == "daemon_sets"
            else activation.restart_components
        )
        stale = work(host, module.check_mode or not restart)
    except (AskError, CommandTimeoutError, OSError) as exc:
        module.fail_json(msg=f"Could not put the settings into effect: {exc}.")
    module.exit_json(changed=any(done) or bool(restart and stale), stale=stale)


if __name__ == "__main__":
    main()

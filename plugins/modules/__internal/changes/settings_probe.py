#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: settings_probe
short_description: Observe settings in the running components
author: The k8n maintainers (@k8n)
description:
  - Reads files, process arguments and API objects, and returns whether they match. It needs C(become).
extends_documentation_fragment:
  - k8n.cluster.places.login
options:
  expected:
    description: The name of the variable in which C(settings_expected) is registered.
    type: raw
    required: true
  addons:
    description: Also return C(addons) and C(calico). It needs a control plane host.
    type: bool
    default: false
  containerd_cfg_dir:
    description: Kubespray's variable C(containerd_cfg_dir).
    type: path
    default: /etc/containerd
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import CONFIGURED
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.observation import (
    Host,
    Observer,
    texts,
)


def main() -> None:
    """Report whether each changed setting has taken effect. `expected` has this host's checks and files."""
    module = AnsibleModule(
        argument_spec={
            "expected": {"type": "raw", "required": True},
            "addons": {"type": "bool", "default": False},
            **CONFIGURED,
        },
        supports_check_mode=True,
    )
    host = Host(module.params)
    observer, expected = Observer(host), module.params["expected"]
    module.exit_json(
        changed=False,
        states={name: observer.state(each) for name, each in expected["checks"].items()},
        files=texts(expected["files"]),
        **(host.cluster_state() if module.params["addons"] else {}),
    )


if __name__ == "__main__":
    main()

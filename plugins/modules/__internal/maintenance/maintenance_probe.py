#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: maintenance_probe
short_description: Check whether a host needs a reboot
author: The k8n maintainers (@k8n)
description:
  - Provides input for C(cluster_maintain). It must run as root.
options:
  lists_packages:
    description: Whether to list the packages that an update would install.
    type: bool
    default: false
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.ask import AskError
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.maintenance import (
    collect,
    pending_packages,
)


def main() -> None:
    """Report whether the host needs a reboot, and its package manager's state."""
    module = AnsibleModule(
        argument_spec={"lists_packages": {"type": "bool", "default": False}},
        supports_check_mode=True,
    )
    try:
        found = collect()
        if module.params["lists_packages"]:
            found["packages"] = pending_packages(found["package_manager"])
    except (AskError, OSError) as exc:
        module.fail_json(msg=f"Cannot inspect the operating system: {exc}")
    module.exit_json(changed=False, **found)


if __name__ == "__main__":
    main()

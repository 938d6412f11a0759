#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: maintenance_probe
short_description: Check whether a host needs a reboot (building block)
version_added: 0.2.0
author:
  - The k8n maintainers (@k8n)
description:
  - Provides input for C(k8n.cluster.cluster_maintain). It must run as root.
extends_documentation_fragment:
  - k8n.cluster.attributes.host
  - k8n.cluster.building_block
"""

EXAMPLES = r"""
- name: Check whether a reboot is required
  k8n.cluster.maintenance_probe:
  become: true
  register: system
"""

RETURN = r"""
boot:
  description: A value that changes with each reboot, even in a container.
  returned: success
  type: str
boot_id:
  description: The kernel's boot ID.
  returned: success
  type: str
pid_namespace:
  description: The PID namespace of the module.
  returned: success
  type: str
reboot_required:
  description: Whether the operating system requires a reboot; V(null) if it cannot tell.
  returned: success
  type: bool
package_manager:
  description: V(apt), V(dnf) or an empty string.
  returned: success
  type: str
unheld:
  description: The installed container runtime and Kubernetes packages that apt would upgrade.
  returned: success
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.ask import AskError
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.maintenance import collect


def main() -> None:
    """Report whether the host needs a reboot, and its package manager's state."""
    module = AnsibleModule(argument_spec={}, supports_check_mode=True)
    try:
        found = collect()
    except (AskError, OSError) as exc:
        module.fail_json(msg=f"Cannot inspect the operating system: {exc}")
    module.exit_json(changed=False, **found)


if __name__ == "__main__":
    main()

#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_removal
short_description: Remove an etcd member
author: The k8n maintainers (@k8n)
description:
  - Runs on the host of a remaining member. It removes the member only if all other members are healthy, then waits
    until they are healthy again. It succeeds if the member was already removed.
  - The removed member's host is not cleaned up. The playbook C(etcd_leave), which C(k8n.cluster.apply)
    runs after a snapshot, does the cleanup.
  - Must run with root privileges (C(become)) on a host where Kubespray installed etcd.
extends_documentation_fragment:
  - k8n.cluster.places.programs
options:
  member:
    description: The member id in hexadecimal, as shown by C(etcdctl member list).
    type: str
    required: true
  timeout:
    description: Seconds to wait for the remaining members to become healthy.
    type: float
    default: 60.0
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PROGRAMS
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.members import (
    MembersError,
    find,
    remove,
)


def main() -> None:
    """Remove the etcd member. In check mode, only report whether it exists."""
    module = AnsibleModule(
        argument_spec={
            "member": {"type": "str", "required": True},
            **PROGRAMS,
            "timeout": {"type": "float", "default": 60.0},
        },
        supports_check_mode=True,
    )
    member, bin_dir = module.params["member"], str(Path(module.params["bin_dir"]))
    try:
        changed = (
            find(member, bin_dir)
            if module.check_mode
            else remove(member, bin_dir, module.params["timeout"])
        )
    except MembersError as exc:
        module.fail_json(msg=f"The member {member} may not have been removed from etcd: {exc}.")
    module.exit_json(changed=changed)


if __name__ == "__main__":
    main()

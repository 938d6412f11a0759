#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_removal
short_description: Remove an etcd member (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Runs on a host that has another member. It takes one out only where all others are well, and ends when they are so
    again. A member that is no longer there is no failure.
  - What is left on the host of that member stays as it is. The playbook C(k8n.cluster.etcd_leave) takes it away, and
    C(k8n.cluster.apply) runs that after a snapshot.
  - It must run as root on a host with an etcd that Kubespray has installed, so with C(become).
extends_documentation_fragment:
  - k8n.cluster.attributes.changes
  - k8n.cluster.places.programs
  - k8n.cluster.building_block
options:
  member:
    description: The id of the member, in hexadecimal, as C(etcdctl member list) has it.
    type: str
    required: true
  timeout:
    description: How many seconds the others may take to be well again.
    type: float
    default: 60.0
seealso:
  - module: k8n.cluster.etcd_snapshot
  - module: k8n.cluster.etcd_servers
"""

EXAMPLES = r"""
- name: Take a member out of etcd
  k8n.cluster.etcd_removal:
    member: 26f2568bdb1ee078
  become: true
"""

RETURN = r"""
# Only whether it has changed anything.
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PROGRAMS
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.members import (
    MembersError,
    find,
    remove,
)


def main() -> None:
    """Take it out, or say whether it is there."""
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

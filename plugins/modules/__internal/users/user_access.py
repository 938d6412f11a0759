#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: user_access
short_description: List, grant or revoke the access of users
author: The k8n maintainers (@k8n)
description:
  - Runs as root on a control plane host. The user's private key never reaches it.
extends_documentation_fragment:
  - k8n.cluster.places.programs
options:
  kube_config_dir:
    description: Kubespray's variable C(kube_config_dir).
    type: path
    default: /etc/kubernetes
  state:
    description: Whether to list the roles and users, to issue a certificate with a role, or to remove the role.
    type: str
    choices: [listed, present, absent]
    default: listed
  name:
    description: The user name.
    type: str
  role:
    description: The ClusterRole.
    type: str
  request:
    description: The certificate signing request, as PEM.
    type: str
  days:
    description: Days until the certificate expires.
    type: int
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PLACES
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import users
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.ask import AskError
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.kubernetes import Places


def main() -> None:
    """Query or change the access through this host's API server."""
    module = AnsibleModule(
        argument_spec={
            **{name: PLACES[name] for name in ("bin_dir", "kube_config_dir")},
            "state": {
                "type": "str",
                "choices": ["listed", "present", "absent"],
                "default": "listed",
            },
            "name": {"type": "str"},
            "role": {"type": "str"},
            "request": {"type": "str"},
            "days": {"type": "int"},
        },
        supports_check_mode=True,
    )
    given, places = module.params, Places.of(module.params)
    try:
        if given["state"] == "listed":
            module.exit_json(changed=False, **users.listed(places))
        if given["state"] == "present" and not module.check_mode:
            wanted = (given["name"], given["role"], given["request"], given["days"] * 86400)
            module.exit_json(changed=True, **users.issue(places, *wanted))
        if not module.check_mode:
            users.revoke(places, given["name"])
    except AskError as exc:
        module.fail_json(msg=f"The request to the API server failed: {exc}.")
    module.exit_json(changed=True)


if __name__ == "__main__":
    main()

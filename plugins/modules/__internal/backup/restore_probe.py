#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: restore_probe
short_description: Detect the installed components before a restore
author: The k8n maintainers (@k8n)
description:
  - Provides the input of C(cluster_restore) and C(identity_guard). It must run as root.
extends_documentation_fragment:
  - k8n.cluster.places
options:
  etcd_cert_dir:
    description: Kubespray's variable C(etcd_cert_dir).
    type: path
    default: /etc/ssl/etcd/ssl
  etcd_data_dir:
    description: Kubespray's variable C(etcd_data_dir).
    type: path
    default: /var/lib/etcd
  read_data:
    description: Also search the whole etcd database for what a new control plane must match.
    type: bool
    default: false
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PLACES
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.restore_probe import collect


def main() -> None:
    """Report which cluster files and data this host has."""
    module = AnsibleModule(
        argument_spec={
            **PLACES,
            "etcd_cert_dir": {"type": "path", "default": "/etc/ssl/etcd/ssl"},
            "etcd_data_dir": {"type": "path", "default": "/var/lib/etcd"},
            "read_data": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    try:
        found = collect(module.params)
    except OSError as exc:
        module.fail_json(msg=f"Cannot read {exc.filename}: {exc.strerror}.")
    module.exit_json(changed=False, **found)


if __name__ == "__main__":
    main()

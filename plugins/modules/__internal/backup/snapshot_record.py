#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: snapshot_record
short_description: Record the last good snapshot on a host
author: The k8n maintainers (@k8n)
description:
  - Also deletes the unencrypted snapshots that Kubespray has left, except for a recent one.
options:
  taken:
    description: When the snapshot was taken, in seconds since 1970.
    type: int
    required: true
  sha256:
    description: The digest of the stored file.
    type: str
    required: true
  kube_config_dir:
    description: Kubespray's variable C(kube_config_dir).
    type: path
    default: /etc/kubernetes
  etcd_backup_prefix:
    description: Kubespray's variable C(etcd_backup_prefix). If it is omitted, nothing is deleted.
    type: path
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import last_snapshot


def main() -> None:
    """Write the record, then prune."""
    module = AnsibleModule(
        argument_spec={
            "taken": {"type": "int", "required": True},
            "sha256": {"type": "str", "required": True},
            "kube_config_dir": {"type": "path", "default": "/etc/kubernetes"},
            "etcd_backup_prefix": {"type": "path"},
        },
    )
    given, prefix = module.params, module.params["etcd_backup_prefix"]
    try:
        changed = last_snapshot.write(given["kube_config_dir"], given["taken"], given["sha256"])
        deleted = last_snapshot.prune(prefix) if prefix else []
    except OSError as exc:
        module.fail_json(msg=f"Cannot change {exc.filename}: {exc.strerror}.")
    module.exit_json(changed=changed or bool(deleted), deleted=deleted)


if __name__ == "__main__":
    main()

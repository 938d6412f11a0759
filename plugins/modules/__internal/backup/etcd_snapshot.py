#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_snapshot
short_description: Take and verify an etcd snapshot
author: The k8n maintainers (@k8n)
description:
  - Saves a snapshot on an etcd member, restores it into a temporary etcd instance on the same host, and counts the
    keys. It fails if the restored instance has fewer than 90% of the live cluster's keys.
  - Only root can access the temporary instance, which is removed when the module finishes. O(path) needs free disk
    space of three times the database size.
  - With kubeadm-managed etcd, C(etcdutl) restores and checks the database, and no second etcd starts.
  - The archive has a manifest with checksums, and the certificate directories of etcd and Kubernetes.
  - The playbook C(k8n.cluster.snapshot) fetches the result.
  - Must run with root privileges (C(become)) on a host where Kubespray installed etcd.
extends_documentation_fragment:
  - k8n.cluster.places.programs
options:
  path:
    description: The directory to create for C(etcd.tar.gz), accessible only to root. The directory must not exist
      yet.
    type: path
    required: true
  certificates:
    description: Directories of certificates and keys to include in the archive. Missing directories are skipped.
    type: list
    elements: path
    default: []
  cluster:
    description: Strings that describe the cluster in the manifest, such as its name and versions.
    type: dict
    default: {}
  kube_config_dir:
    description: Kubespray's variable C(kube_config_dir).
    type: path
    default: /etc/kubernetes
  kube_cert_dir:
    description: Kubespray's variable C(kube_cert_dir).
    type: path
    default: /etc/kubernetes/ssl
  timeout:
    description: Timeout for saving the snapshot, and again for the test restore, in seconds.
    type: float
    default: 600.0
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

import shutil
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PLACES
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.etcd import Places
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.snapshot import (
    SnapshotError,
    save,
)


def main() -> None:
    """Create the snapshot directory and its archive. On failure, remove the directory."""
    module = AnsibleModule(
        argument_spec={
            "path": {"type": "path", "required": True},
            "certificates": {"type": "list", "elements": "path", "default": []},
            "cluster": {"type": "dict", "default": {}},
            **PLACES,
            "timeout": {"type": "float", "default": 600.0},
        },
    )
    given = module.params
    places = Places.of(given["bin_dir"], given["kube_config_dir"], given["kube_cert_dir"])
    folder = Path(given["path"])
    try:
        folder.mkdir(0o700)
    except OSError as exc:
        module.fail_json(msg=f"Cannot create {folder}: {exc.strerror}.")
    try:
        found = save(folder, given["certificates"], places, given["timeout"], given["cluster"])
    except (SnapshotError, OSError) as exc:
        shutil.rmtree(str(folder), ignore_errors=True)
        module.fail_json(msg=f"Cannot take an etcd snapshot: {exc}.")
    module.exit_json(changed=True, **found)


if __name__ == "__main__":
    main()

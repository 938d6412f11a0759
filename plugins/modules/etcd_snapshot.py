#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_snapshot
short_description: Take and verify an etcd snapshot (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Saves a snapshot of etcd on one of its members, restores it into an etcd of its own beside that, and counts the keys
    there. It fails where there are fewer than nine tenths of those that etcd has.
  - Nobody but root can reach that second etcd, which is gone when the module ends. The host needs room for the database
    three times below O(path).
  - With kubeadm-managed etcd, C(etcdutl) restores and checks the database, and no second etcd starts.
  - The archive has a manifest with checksums, and the certificate directories of etcd and Kubernetes.
  - The playbook C(k8n.cluster.snapshot) fetches the result.
  - It must run as root on a host with an etcd that Kubespray has installed, so with C(become).
extends_documentation_fragment:
  - k8n.cluster.attributes.changes
  - k8n.cluster.places.programs
  - k8n.cluster.building_block
attributes:
  check_mode:
    support: none
options:
  path:
    description: The folder to make, for root only, which then holds C(etcd.tar.gz). It must not be there yet.
    type: path
    required: true
  certificates:
    description: Folders with certificates and keys that go into the archive, too. One that is not there is left out.
    type: list
    elements: path
    default: []
  cluster:
    description: Strings that describe the cluster in the manifest, such as its name and versions.
    type: dict
    default: {}
    version_added: 0.2.0
  kube_config_dir:
    description: Kubespray's variable C(kube_config_dir).
    type: path
    default: /etc/kubernetes
    version_added: 0.2.0
  kube_cert_dir:
    description: Kubespray's variable C(kube_cert_dir).
    type: path
    default: /etc/kubernetes/ssl
    version_added: 0.2.0
  timeout:
    description: How many seconds saving, and restoring, may each take.
    type: float
    default: 600.0
seealso:
  - module: k8n.cluster.cluster_probe
"""

EXAMPLES = r"""
- name: Take a snapshot of etcd
  k8n.cluster.etcd_snapshot:
    path: /var/tmp/before-the-upgrade
    certificates: [/etc/ssl/etcd/ssl, /etc/kubernetes/ssl]
  become: true
"""

RETURN = r"""
key_count:
  description: How many keys were in what was restored.
  returned: success
  type: int
  sample: 1260
bytes:
  description: The size of the archive.
  returned: success
  type: int
  sample: 4194304
"""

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
    """Make the folder and what is in it, or nothing."""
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
        module.fail_json(msg=f"{folder} cannot be made: {exc.strerror}.")
    try:
        found = save(folder, given["certificates"], places, given["timeout"], given["cluster"])
    except (SnapshotError, OSError) as exc:
        shutil.rmtree(str(folder), ignore_errors=True)
        module.fail_json(msg=f"Cannot take an etcd snapshot: {exc}.")
    module.exit_json(changed=True, **found)


if __name__ == "__main__":
    main()

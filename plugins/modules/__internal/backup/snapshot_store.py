#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: snapshot_store
short_description: Store, encrypt and verify etcd snapshots on the control node (building block)
version_added: 0.2.0
author:
  - The k8n maintainers (@k8n)
description:
  - Manages snapshot files for C(k8n.cluster.snapshot) and for restores. It contacts no host.
  - Reads the variables C(k8n_snapshot_dir), C(k8n_snapshots_kept), C(k8n_snapshot_recipients) and
    C(k8n_snapshot_identity). Encryption requires C(age).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  state:
    description: The operation to perform.
    type: str
    required: true
    choices:
      prepared: Validate the variables and create the snapshot directory.
      stored: Verify C(etcd.tar.gz) in RV(staging), add the keys in C(pki) there, store it, and delete old snapshots.
      copied: Record that O(hosts) have a copy of the snapshot. Added in 0.3.0.
      opened: Decrypt and verify a snapshot.
  name:
    description: For V(stored), the RV(name) returned by V(prepared). For V(opened), a path, or a file name in the
      snapshot directory, or V(latest).
    type: str
    default: ""
  hosts:
    description: For V(copied), the hosts that have the file O(name).
    type: list
    elements: str
    default: []
    version_added: 0.3.0
  upload:
    description: For V(opened), make RV(path) an archive with only the database and the CA certificates.
    type: bool
    default: false
    version_added: 0.3.0
"""

EXAMPLES = r"""
- name: Verify a snapshot
  k8n.cluster.snapshot_store:
    state: opened
    name: 2026-03-01T02-00-00Z.tar.gz.age
  run_once: true
"""

RETURN = r"""
name:
  description: The name of the new snapshot, which is the time in UTC.
  returned: for O(state=prepared)
  type: str
  sample: 2026-03-01T02-00-00Z
staging:
  description: A private directory that is deleted when the run ends.
  returned: for O(state=prepared)
  type: str
cluster:
  description: The time, and the cluster's recorded settings and versions, for the manifest.
  returned: for O(state=prepared) and O(state=opened)
  type: dict
path:
  description: The stored file. For O(state=opened), the unencrypted archive, which may be temporary.
  returned: for O(state=stored) and O(state=opened)
  type: str
missing:
  description: The files that the snapshot lacks for a rebuild on blank hosts.
  returned: for O(state=stored) and O(state=opened)
  type: list
  elements: str
  sample: [kubernetes/ca.key]
source:
  description: The absolute path of the snapshot.
  returned: for O(state=opened)
  type: str
sha256:
  description: The checksum of the database.
  returned: for O(state=opened)
  type: str
files:
  description: Temporary copies of the keys that a rebuild installs, as lists of paths under C(etcd) and C(kubernetes).
  returned: for O(state=opened)
  type: dict
hosts:
  description: The hosts in C(k8n_snapshot_hosts).
  returned: for O(state=prepared)
  type: list
  elements: str
  version_added: 0.3.0
cluster_id:
  description: The start of the etcd CA's fingerprint.
  returned: for O(state=stored)
  type: str
  version_added: 0.3.0
deleted:
  description: The names of the old snapshots that were deleted.
  returned: for O(state=stored)
  type: list
  elements: str
  version_added: 0.3.0
encryption_keys:
  description: A digest of each key that the encrypted data may need.
  returned: for O(state=opened)
  type: list
  elements: str
  version_added: 0.3.0
etcd_certificates:
  description: Temporary copies of all files in etcd's certificate directory.
  returned: for O(state=opened)
  type: list
  elements: str
  version_added: 0.3.0
bytes:
  description: The size of the archive in bytes.
  returned: for O(state=opened)
  type: int
database_bytes:
  description: The size of the database in bytes.
  returned: for O(state=opened)
  type: int
ca_keys:
  description: A digest of each public key in the CA certificate files of C(etcd) and C(kubernetes).
  returned: for O(state=opened)
  type: dict
  version_added: 0.4.0
fingerprints:
  description: The SHA-256 of the CA certificate files of C(etcd) and C(kubernetes).
  returned: for O(state=opened)
  type: dict
"""

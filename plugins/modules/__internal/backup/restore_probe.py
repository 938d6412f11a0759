#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: restore_probe
short_description: Detect the installed components before a restore (building block)
version_added: 0.2.0
author:
  - The k8n maintainers (@k8n)
description:
  - Provides the input of C(k8n.cluster.cluster_restore) and C(k8n.cluster.identity_guard). It must run as root.
extends_documentation_fragment:
  - k8n.cluster.attributes.host
  - k8n.cluster.building_block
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
    version_added: 0.4.0
"""

EXAMPLES = r"""
- name: Detect the installed etcd and control plane
  k8n.cluster.restore_probe:
  become: true
  register: probe
"""

RETURN = r"""
control_plane:
  description: Whether the host has an API server manifest.
  returned: success
  type: bool
etcd:
  description: Whether an etcd member is configured on the host.
  returned: success
  type: bool
fingerprints:
  description: The SHA-256 of the CA certificate files of C(etcd) and C(kubernetes), if they exist.
  returned: success
  type: dict
api_stopped:
  description: Whether a restore has stopped the API server.
  returned: success
  type: bool
  version_added: 0.3.0
etcd_data:
  description: Whether the etcd database has Kubernetes objects.
  returned: success
  type: bool
  version_added: 0.3.0
etcd_leader:
  description: Whether the etcd member responds and has a leader.
  returned: success
  type: bool
  version_added: 0.3.0
etcd_damaged:
  description: Whether the latest start of etcd failed on damaged data.
  returned: success
  type: bool
  version_added: 0.3.0
initialized:
  description: Whether the etcd database shows a finished C(kubeadm init).
  returned: success
  type: bool
  version_added: 0.3.0
kubeadm_ran:
  description: Whether Kubespray skips C(kubeadm init) on this host.
  returned: success
  type: bool
  version_added: 0.3.0
joined:
  description: Whether the kubelet has a kubeconfig.
  returned: success
  type: bool
  version_added: 0.3.0
network:
  description: Whether a network plugin is configured.
  returned: success
  type: bool
  version_added: 0.3.0
recovering:
  description: Whether a recovery of this host is unfinished.
  returned: success
  type: bool
  version_added: 0.3.0
key_files:
  description: The names of the CA, service account and encryption files that exist.
  returned: success
  type: list
  elements: str
  version_added: 0.3.0
encryption_keys:
  description: A digest of each of the API server's encryption keys. V(null) without encryption at rest.
  returned: success
  type: list
  elements: str
  version_added: 0.3.0
missing_files:
  description: The C(path) and C(component) of each missing file that a manifest or unit refers to.
  returned: success
  type: list
  elements: dict
  version_added: 0.3.0
ca_keys:
  description: A digest of each public key in the CA certificate files of C(etcd) and C(kubernetes).
  returned: success
  type: dict
  version_added: 0.4.0
service_account_key:
  description: A digest of C(sa.pub); empty without that file.
  returned: success
  type: str
  version_added: 0.4.0
encrypted_sample:
  description: The C(provider), key C(name) and C(start) of the newest encrypted value in etcd, or V(null). The start
    is ciphertext in hexadecimal, and covers only the header of the object.
  returned: with O(read_data)
  type: dict
  version_added: 0.4.0
data_version:
  description: The Kubernetes version in kubeadm's ConfigMap in the etcd database; empty if there is none.
  returned: with O(read_data)
  type: str
  version_added: 0.4.0
kubelet_version:
  description: The version of the kubelet; empty if the host has not joined.
  returned: with O(read_data)
  type: str
  version_added: 0.4.0
etcd_version:
  description: The version of the installed etcd; empty if there is none, or if kubeadm manages it.
  returned: with O(read_data)
  type: str
  version_added: 0.4.0
free_bytes:
  description: The free space for O(etcd_data_dir) in bytes.
  returned: success
  type: int
"""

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

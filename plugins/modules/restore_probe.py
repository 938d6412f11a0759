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
  - Provides the input of M(k8n.cluster.cluster_restore). It must run as root.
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
free_bytes:
  description: The free space for O(etcd_data_dir) in bytes.
  returned: success
  type: int
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PLACES
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.etcd import Places
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.restore_probe import collect


def main() -> None:
    """Read the host."""
    module = AnsibleModule(
        argument_spec={
            **PLACES,
            "etcd_cert_dir": {"type": "path", "default": "/etc/ssl/etcd/ssl"},
            "etcd_data_dir": {"type": "path", "default": "/var/lib/etcd"},
        },
        supports_check_mode=True,
    )
    given = module.params
    places = Places.of(given["bin_dir"], given["kube_config_dir"], given["kube_cert_dir"])
    try:
        found = collect(places, given["etcd_cert_dir"], given["etcd_data_dir"])
    except OSError as exc:
        module.fail_json(msg=f"Cannot read {exc.filename}: {exc.strerror}.")
    module.exit_json(changed=False, **found)


if __name__ == "__main__":
    main()

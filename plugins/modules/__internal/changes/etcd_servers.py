#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_servers
short_description: Update the etcd endpoints of an API server
author: The k8n maintainers (@k8n)
description:
  - After etcd membership changes, Kubespray's C(cluster.yml) updates C(kubeadm-config.yaml) on each control plane
    host, but the API servers keep using the old endpoints. This module updates only C(--etcd-servers) in the host's
    API server manifest.
  - It waits until the API server responds again, so that the next host can be updated safely.
  - The playbook C(etcd_servers) runs this module on one control plane host at a time.
  - Requires root privileges (C(become)).
extends_documentation_fragment:
  - k8n.cluster.places.login
options:
  first:
    description:
      - Whether this is the first control plane host. If V(true), the etcd endpoints are also written to the ConfigMap
        C(kubeadm-config), which new control plane hosts read.
    type: bool
    default: false
  timeout:
    description: Seconds to wait for the API server after a restart.
    type: float
    default: 300.0
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

import signal

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import LOGIN
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.members import (
    MembersError,
    Places,
    update_etcd_servers,
)


def main() -> None:
    """Update the API server's etcd endpoints, and wait until it is ready."""
    module = AnsibleModule(
        argument_spec={
            "first": {"type": "bool", "default": False},
            **LOGIN,
            "timeout": {"type": "float", "default": 300.0},
        },
    )
    given = module.params
    places = Places(given["bin_dir"], given["kube_config_dir"])
    # Ignore SIGHUP, so that the first control plane host still uploads the changed kubeadm configuration to the cluster
    # if the SSH connection is lost.
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    try:
        changed = update_etcd_servers(places, given["first"], given["timeout"])
    except (MembersError, OSError) as exc:
        module.fail_json(
            msg=f"Could not confirm that this API server uses all etcd members: {exc}."
        )
    module.exit_json(changed=changed)


if __name__ == "__main__":
    main()

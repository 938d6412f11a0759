#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: api_endpoint
short_description: Point kubeconfigs away from the first control plane host
author: The k8n maintainers (@k8n)
description:
  - Without a load balancer, kubeadm writes the address of the first control plane host into C(admin.conf) on the
    other control plane hosts, and into the ConfigMaps that new hosts use to join. No Kubespray playbook updates this
    address.
  - This module replaces it with the current host's address, and restarts the components that used the old address. If
    the cluster has a load balancer, nothing changes.
  - The playbook C(api_endpoint) runs this module on one control plane host at a time.
  - Requires root privileges (C(become)).
extends_documentation_fragment:
  - k8n.cluster.places.login
options:
  first:
    description:
      - Whether this host becomes the first control plane host. If V(true), its address is also written to the
        ConfigMaps C(cluster-info), C(kubeadm-config) and C(kube-proxy). C(kube-proxy) is skipped if it uses the
        node-local load balancer.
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
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.endpoint import (
    EndpointError,
    move,
)
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.renewal import Places


def main() -> None:
    """Update the API endpoint on this host. In check mode, only list what would change."""
    module = AnsibleModule(
        argument_spec={
            "first": {"type": "bool", "default": False},
            **LOGIN,
            "timeout": {"type": "float", "default": 300.0},
        },
        supports_check_mode=True,
    )
    given = module.params
    places = Places(given["bin_dir"], given["kube_config_dir"])
    # Ignore SIGHUP, so that components with a changed file still restart if the SSH connection is lost.
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    try:
        moved = move(places, given["first"], given["timeout"], module.check_mode)
    except (EndpointError, OSError) as exc:
        module.fail_json(msg=f"Could not update the API server endpoint on this host: {exc}.")
    module.exit_json(changed=bool(moved), moved=moved)


if __name__ == "__main__":
    main()

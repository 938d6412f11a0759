#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeadm_state
short_description: Report the state of kubeadm and the network plugin on a host
author: The k8n maintainers (@k8n)
description:
  - Kubespray cannot resume a run that stopped after C(kubeadm init) but before the network plugin was installed. It
    first waits for the control plane nodes to become Ready, which requires the network plugin. The playbook
    C(k8n.cluster.kubespray) uses this module to detect that state, and skips the wait by setting Kubespray's
    C(control_plane_node_become_ready_tries).
  - If no network plugin is installed yet, the module queries the local API server with C(kubectl) to check whether
    C(kubeadm init) completed.
  - If a killed run left C(kubeadm) running on the host, the module waits up to 15 seconds for it to exit.
  - Requires root privileges (C(become)) and changes nothing.
extends_documentation_fragment:
  - k8n.cluster.places
seealso:
  - module: k8n.cluster.node_probe
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PLACES
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import api_access
from ansible_collections.k8n.cluster.plugins.module_utils._host.kubeadm import state


def main() -> None:
    """Report how far kubeadm has set up this host, and the API server's access settings."""
    module = AnsibleModule(argument_spec=PLACES, supports_check_mode=True)
    found = state(module.params)
    api_server = api_access.collect(module.params["kube_config_dir"])
    module.exit_json(changed=False, api_server=api_server, **found)


if __name__ == "__main__":
    main()

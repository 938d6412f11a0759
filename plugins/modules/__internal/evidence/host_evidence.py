#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: host_evidence
short_description: Read the errors on a host that may explain a failure
author: The k8n maintainers (@k8n)
description:
  - Reads the failed units, the logs and events of the pods in C(kube-system), edited system objects, firewall
    counters, the kernel log and the disks, for at most eight seconds. It needs root, but no API server.
  - The action plugin supplies Kubespray's directories, validates the result and masks the secrets in it.
extends_documentation_fragment:
  - k8n.cluster.places.login
options:
  seconds:
    description: How many seconds ago the failed run began, or V(0). Errors that are older rank last.
    type: float
    default: 0
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import LOGIN
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.observation import Host
from ansible_collections.k8n.cluster.plugins.module_utils._evidence.collect import collect


def main() -> None:
    options = {**LOGIN, "seconds": {"type": "float", "default": 0}}
    module = AnsibleModule(argument_spec=options, supports_check_mode=True)
    module.exit_json(changed=False, records=collect(Host(module.params), module.params["seconds"]))


if __name__ == "__main__":
    main()

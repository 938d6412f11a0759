#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: mirror_check
short_description: Check that offline mirrors provide Kubespray's downloads
author: The k8n maintainers (@k8n)
description:
  - Downloads every file that Kubespray needs from C(files_repo) and verifies it against Kubespray's checksum. The
    files are not kept.
  - Verifies every image in C(registry_host) against its digest in C(k8n_images), if listed, and checks that all
    layers exist for each CPU architecture in the cluster.
  - Missing files are reported per host by M(k8n.cluster.node_probe), as C(download_unreachable).
  - The task's host checks the mirrors on behalf of all hosts. Run the module once, with C(run_once). It transfers as
    much data as one host downloads during installation.
  - It never fails. It changes nothing.
options:
  probes:
    description:
      - Per-host results of M(k8n.cluster.node_probe), which provide the CPU architectures.
      - Pass the dictionary or the name of the registered variable.
    type: raw
    required: true
  settings:
    description:
      - The result of C(kubespray_settings).
      - Pass the dictionary or the name of the registered variable.
    type: raw
    required: true
  proxies:
    description: The C(http_proxy), C(https_proxy) and C(no_proxy) values that Kubespray uses for downloads.
    type: dict
    default: {}
  before:
    description:
      - The name of a registered variable that holds an earlier result of this module from the same run.
      - If the earlier check passed for the same files and images, its result is reused and nothing is downloaded.
        Failed or inconclusive checks are repeated.
    type: str
    default: ""
  wants:
    description: The files and images to check. The action plugin sets this option.
    type: dict
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._host.mirror import collect


def main() -> None:
    """Verify the files and images in `wants`. The action plugin evaluates the result."""
    module = AnsibleModule(
        argument_spec={
            "probes": {"type": "raw", "required": True},
            "settings": {"type": "raw", "required": True},
            # no_log, because a proxy URL may contain a password.
            "proxies": {"type": "dict", "default": {}, "no_log": True},
            "before": {"type": "str", "default": ""},
            "wants": {"type": "dict"},
        },
        supports_check_mode=True,
    )
    found = collect({**module.params["wants"], "proxies": module.params["proxies"]})
    module.exit_json(changed=False, found=found)


if __name__ == "__main__":
    main()

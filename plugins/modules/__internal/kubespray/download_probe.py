#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: download_probe
short_description: Check whether a host already has Kubespray's downloads
author: The k8n maintainers (@k8n)
description:
  - Compares the files in C(local_release_dir) with Kubespray's checksums, extracted files with their archives, and the
    container runtime's image tags with Kubespray's list. It downloads only with O(fetch).
  - It needs the host's facts and C(become). With C(k8n_full_run), it checks nothing and C(complete) is V(false).
options:
  expected:
    description: The files and images to look for. The action plugin sets this option.
    type: dict
  fetch:
    description:
      - Download what is missing. If containerd is not installed yet, a background process waits up to 15 minutes for it
        and then pulls the images. Ignored in check mode, behind a proxy and with other container runtimes.
    type: bool
    default: false
  sources:
    description: Where to download from. The action plugin sets this option.
    type: str
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

import json
from functools import partial

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.urls import open_url
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.downloaded import first_missing
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.prefetch import FetchError, fetch


def main() -> None:
    """Check for the files and images that the action plugin listed, and optionally fetch missing ones."""
    module = AnsibleModule(
        argument_spec={
            "expected": {"type": "dict"},
            "fetch": {"type": "bool", "default": False},
            "sources": {"type": "str", "no_log": True},
        },
        supports_check_mode=True,
    )
    missing = first_missing(module.params["expected"])
    if missing and module.params["fetch"] and not module.check_mode:
        sources = json.loads(module.params["sources"])
        try:
            fetch(
                module.params["expected"],
                sources,
                partial(open_url, validate_certs=sources["validate_certs"]),
            )
        except FetchError as exc:
            module.exit_json(changed=False, complete=False, reason=str(exc))
        module.exit_json(changed=True, complete=True, reason="")
    module.exit_json(
        changed=False,
        complete=missing is None,
        reason=f"{missing} is missing or differs" if missing else "",
    )


if __name__ == "__main__":
    main()

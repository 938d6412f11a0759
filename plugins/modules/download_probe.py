#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: download_probe
short_description: Check whether a host already has Kubespray's downloads (building block)
version_added: 0.2.0
author:
  - The k8n maintainers (@k8n)
description:
  - Compares the files in C(local_release_dir) with Kubespray's checksums, extracted files with their archives, and the
    container runtime's image tags with Kubespray's list. It downloads nothing.
  - It needs the host's facts and C(become). With C(k8n_full_run), it checks nothing and RV(complete) is V(false).
extends_documentation_fragment:
  - k8n.cluster.attributes.host
  - k8n.cluster.building_block
options:
  expected:
    description: The files and images to look for. The action plugin sets this option.
    type: dict
seealso:
  - module: k8n.cluster.mirror_check
"""

EXAMPLES = r"""
- name: Check the downloaded files and images
  k8n.cluster.download_probe:
  become: true
  register: downloaded
"""

RETURN = r"""
complete:
  description: Whether all files and images were verified on the host.
  returned: success
  type: bool
  sample: false
reason:
  description: Why RV(complete) is V(false); otherwise empty.
  returned: success
  type: str
  sample: /tmp/releases/kubelet-1.35.4-amd64 is missing or differs
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.downloaded import first_missing


def main() -> None:
    """Look for what the action plugin has listed."""
    module = AnsibleModule(argument_spec={"expected": {"type": "dict"}}, supports_check_mode=True)
    missing = first_missing(module.params["expected"])
    module.exit_json(
        changed=False,
        complete=missing is None,
        reason=f"{missing} is missing or differs" if missing else "",
    )


if __name__ == "__main__":
    main()

#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: argument_guard
short_description: Try feature gates and flags on the binaries to be installed
author: The k8n maintainers (@k8n)
description:
  - Fails if the downloaded kubelet, or a control plane image in containerd, rejects a feature gate, a flag or an
    admission plugin of this host's variables. It needs C(become).
  - Without a download, it uses the installed kubelet if that has the same version.
  - On an installed node, it also fails if a binary is present but cannot be run, unless C(k8n_confirm) names the
    variable.
extends_documentation_fragment:
  - k8n.cluster.places.programs
options:
  trials:
    description: What to try. The action plugin sets this option.
    type: list
    elements: dict
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PROGRAMS
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.arguments import attempt


def main() -> None:
    """Test each list of arguments on its component's binary."""
    module = AnsibleModule(
        argument_spec={"trials": {"type": "list", "elements": "dict"}, **PROGRAMS},
        supports_check_mode=True,
    )
    module.exit_json(
        changed=False,
        outcomes=[attempt(each, module.params["bin_dir"]) for each in module.params["trials"]],
    )


if __name__ == "__main__":
    main()

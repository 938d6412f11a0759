#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_rules
short_description: Delete the cluster's packet filter rules
author: The k8n maintainers (@k8n)
description:
  - Deletes the iptables chains and nftables tables of Kubernetes and its network plugins, and the rules that refer
    to them. The host's own rules and policies stay. This module must run as root.
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._firewall import cluster_rules


def main() -> None:
    module = AnsibleModule(argument_spec={}, supports_check_mode=True)

    def read(argv: list[str]) -> str:
        program = module.get_bin_path(argv[0])
        status, output, _error = (
            module.run_command([program, *argv[1:]]) if program else (1, "", "")
        )
        return "" if status else str(output)

    used = []
    for argv, data in cluster_rules.deletions(read):
        used.append(argv[0])
        if not module.check_mode:
            program = module.get_bin_path(argv[0], required=True)
            module.run_command([program, *argv[1:]], data=data, check_rc=True)
    module.exit_json(changed=bool(used), commands=used)


if __name__ == "__main__":
    main()

#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeadm_health_check
short_description: Find out whether kubeadm's health check was only late
author: The k8n maintainers (@k8n)
description:
  - Waits up to 90 seconds for the Job that C(kubeadm upgrade apply) has just created. It needs C(become).
extends_documentation_fragment:
  - k8n.cluster.places.login
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import LOGIN
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.ask import ask_pages
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.health_check import was_late
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.kubernetes import Places


def main() -> None:
    """Report whether the health check Job of `kubeadm upgrade apply` completed after kubeadm stopped waiting."""
    module = AnsibleModule(argument_spec={**LOGIN}, supports_check_mode=True)
    places = Places.of(module.params)
    late = was_late(lambda path, keep: ask_pages(places.get(10.0), path, keep, 10.0)["items"])
    module.exit_json(changed=False, late=late)


if __name__ == "__main__":
    main()

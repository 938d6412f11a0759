#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: deprecated_apis
short_description: List the deprecated APIs that clients request
author: The k8n maintainers (@k8n)
description:
  - Reads the metric C(apiserver_requested_deprecated_apis) of this host's API server. It needs C(become).
extends_documentation_fragment:
  - k8n.cluster.places.login
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import LOGIN
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.deprecated_apis import requested
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.kubernetes import Places
from ansible_collections.k8n.cluster.plugins.module_utils._commands import CommandTimeoutError


def main() -> None:
    """Read the requested deprecated APIs from the API server's metrics."""
    module = AnsibleModule(argument_spec={**LOGIN}, supports_check_mode=True)
    places = Places.of(module.params)
    try:
        module.exit_json(changed=False, requested=requested(places, 20.0))
    except CommandTimeoutError:
        module.exit_json(changed=False, requested=None)


if __name__ == "__main__":
    main()

#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: deprecated_apis
short_description: List the deprecated APIs that clients request (building block)
version_added: 0.3.0
author:
  - The k8n maintainers (@k8n)
description:
  - Reads the metric C(apiserver_requested_deprecated_apis) of this host's API server. It needs C(become).
extends_documentation_fragment:
  - k8n.cluster.attributes.host
  - k8n.cluster.places.login
  - k8n.cluster.building_block
"""

EXAMPLES = r"""
- name: List the deprecated APIs that clients request
  k8n.cluster.deprecated_apis:
  become: true
"""

RETURN = r"""
requested:
  description: Each API with the release that removes it, if any. V(null) if the metrics cannot be read.
  returned: success
  type: list
  elements: dict
  sample: [{api: flowschemas.v1beta3.flowcontrol.apiserver.k8s.io, removed_in: "1.32"}]
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import LOGIN
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.deprecated_apis import requested
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.kubernetes import Places
from ansible_collections.k8n.cluster.plugins.module_utils._commands import CommandTimeoutError


def main() -> None:
    """Read the requested deprecated APIs from the API server's metrics."""
    module = AnsibleModule(argument_spec={**LOGIN}, supports_check_mode=True)
    places = Places(
        f"{module.params['bin_dir']}/kubectl", f"{module.params['kube_config_dir']}/admin.conf"
    )
    try:
        module.exit_json(changed=False, requested=requested(places, 20.0))
    except CommandTimeoutError:
        module.exit_json(changed=False, requested=None)


if __name__ == "__main__":
    main()

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: first_choices
short_description: Choose the DNS servers and the kube-proxy mode (building block)
version_added: 0.6.0
author:
  - The k8n maintainers (@k8n)
description:
  - Writes the choices of a first installation to C(group_vars/all) beside the inventory. Run it once.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  probes:
    description: The name of the registered result with each host's DNS servers and versions.
    type: raw
    required: true
  required:
    description: Whether to fail if a host has not responded.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Choose the DNS servers and the kube-proxy mode
  k8n.cluster.__internal.setup.first_choices:
    probes: blank
  run_once: true
"""

RETURN = r"""
decided:
  description: Whether all hosts have responded.
  returned: success
  type: bool
variables:
  description: The chosen variables.
  returned: success
  type: dict
  sample: {kube_proxy_mode: nftables}
"""

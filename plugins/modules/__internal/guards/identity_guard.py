#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: identity_guard
short_description: Protect the keys and the etcd of an existing cluster (building block)
version_added: 0.3.0
author:
  - The k8n maintainers (@k8n)
description:
  - Fails if Kubespray would create or replace a CA, the service account key, the encryption key or the etcd cluster
    while a host still belongs to the existing cluster. It reads no state file.
  - Runs on the control node and contacts no host. Run it once, with C(run_once).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  probes:
    description: The result of C(k8n.cluster.restore_probe) for each host of the run, or the name of the registered
      variable.
    type: raw
    required: true
  others:
    description: The results for hosts outside C(--limit), by host.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Refuse to replace the keys or etcd
  k8n.cluster.identity_guard:
    probes: installed
  run_once: true
  any_errors_fatal: true
"""

RETURN = r"""
established:
  description: The hosts that belong to an existing cluster.
  returned: success
  type: list
  elements: str
  sample: [node1]
"""

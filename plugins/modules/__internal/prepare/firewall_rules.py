# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: firewall_rules
short_description: List the traffic that a host's firewall must allow (building block)
version_added: 0.2.0
author:
  - The k8n maintainers (@k8n)
description:
  - Derives the options of C(k8n.cluster.host_firewall) from Kubespray's settings and the groups of the task's host.
  - Runs on the control node, contacts no host and changes nothing.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  settings:
    description: The result of C(k8n.cluster.kubespray_settings), or the name of the registered variable.
    type: raw
    required: true
  sources:
    description: The value of C(prepare_firewall_sources) to validate. A non-empty list must include this host's
      address.
    type: list
    elements: str
    default: []
  public_ports:
    description: The value of C(prepare_firewall_ports), to validate.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Read Kubespray's settings
  k8n.cluster.kubespray_settings:
  register: settings
  run_once: true

- name: List the traffic to allow
  k8n.cluster.firewall_rules:
    settings: settings
  register: rules
"""

RETURN = r"""
sources:
  description: O(sources), or else the /24 or /64 network of each host of the cluster.
  returned: success
  type: list
  elements: str
  version_added: 0.6.0
ports:
  description: The ports that other hosts connect to, including the NodePort range.
  type: list
  elements: str
  returned: success
  sample: [10250/tcp, 4789/udp, 30000-32767/tcp, 30000-32767/udp]
pod_subnets:
  description: The pod subnets; empty for a dedicated etcd host.
  type: list
  elements: str
  returned: success
  sample: [10.233.64.0/18]
ipip:
  description: Whether the CNI plugin uses IP-in-IP.
  type: bool
  returned: success
  sample: false
"""

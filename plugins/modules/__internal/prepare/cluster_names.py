# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_names
short_description: Generate /etc/hosts entries for the cluster's hosts (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Generates a line for each host in C(k8s_cluster), C(kube_control_plane), C(kube_node), C(etcd) and C(calico_rr).
    The line contains the host's names and the first defined of C(access_ip), C(ip), C(access_ip6), C(ip6) and
    C(ansible_host).
  - Addresses come from the inventory, never from facts. If any value is not an IP address, the task fails and lists
    the hosts and values.
  - Runs on the control node, contacts no host and changes nothing.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options: {}
"""

EXAMPLES = r"""
- name: Generate the /etc/hosts entries
  k8n.cluster.cluster_names:
  register: names
  run_once: true
"""

RETURN = r"""
lines:
  description: One line for each host.
  type: list
  elements: str
  returned: success
  sample: [10.10.1.2 node-10-10-1-2, 10.10.1.3 db1.example.org db1]
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_record
short_description: Record a verified cluster in the state files (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Records the deployed configuration in C(.k8n/deployed.json) beside the inventory. The file lists the hosts and
    their addresses, the control plane hosts and etcd members in order, the etcd member names, the subnets, the
    cluster name, the network plugin, the container runtime, and the Kubernetes and Kubespray versions.
  - P(k8n.cluster.ip_list#inventory) follows this file, so adding or reordering addresses does not move etcd members
    or control plane hosts. They move only if you list hosts in O(k8n.cluster.ip_list#inventory:control_plane) or
    O(k8n.cluster.ip_list#inventory:etcd). C(k8n.cluster.deployed_check) compares any inventory with the file. Commit
    the file; it contains no secrets.
  - The other Kubespray variables are recorded in C(.k8n/settings.json), which C(k8n.cluster.cluster_plan) compares
    with the inventory. Values that may be secret are not stored. A missing file is created after a Kubespray run or
    with O(adopt). If the file cannot be written, the module prints a warning.
  - Fails if an existing file cannot be read. O(adopt) replaces a damaged file and keeps a copy, but never replaces a
    file of a newer release. Writes C(.k8n/.gitignore) if it is missing, and warns if git still ignores the files.
  - While C(k8n.cluster.apply) is unfinished or C(k8n.cluster.up) is interrupted, a separate run of
    C(k8n.cluster.verify) records nothing.
  - Runs on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  probes:
    description: The result of C(k8n.cluster.cluster_probe) for each host, or the name of the registered variable.
    type: raw
    default: {}
    version_added: 0.6.0
  settings:
    description: The result of C(k8n.cluster.kubespray_settings), or the name of the registered variable.
    type: raw
    default: {}
  etcd_names:
    description: The etcd member name of each etcd host, as returned by C(k8n.cluster.cluster_check).
    type: dict
    default: {}
  nodes:
    description:
      - The names of the cluster's nodes. A host removed from the inventory stays in the state file while it is still
        a node, because C(k8n.cluster.cluster_plan) needs its address to remove it.
    type: list
    elements: str
    default: []
  expected:
    description: The result of C(k8n.cluster.settings_expected), or the name of the registered variable.
    type: raw
    default: {}
    version_added: 0.3.0
  observed:
    description: The result of C(k8n.cluster.settings_probe) for each host, or the name of the registered variable.
    type: raw
    default: {}
    version_added: 0.3.0
  installed:
    description:
      - Whether the installed Kubespray has just run. If V(false), the recorded host settings are kept. The recorded
        Kubespray version is also kept, unless the cluster's Kubernetes version has changed.
    type: bool
    default: false
  adopt:
    description:
      - Write the state files even if the directory was not created by C(k8n.cluster.init). All current settings are
        recorded as deployed.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Record the deployed cluster
  k8n.cluster.cluster_record:
    settings: __settings
  run_once: true
"""

RETURN = r"""
path:
  description: Path of the state file. V(null) if no file is written, for example if the inventory has no C(etcd)
    group.
  type: str
  returned: success
  sample: /home/me/prod/.k8n/deployed.json
"""

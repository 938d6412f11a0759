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
  - Writes what the cluster was made with to C(.k8n/deployed.json) beside the inventory. These are its hosts and where
    Ansible reaches them, those of the control plane and the etcd members in their order, the members' names in etcd,
    the networks, the cluster's name, the network plugin, the container engine, and the versions of Kubernetes and
    Kubespray.
  - P(k8n.cluster.ip_list#inventory) keeps to it. A list of addresses that grows or is sorted then moves no etcd member
    and no host of the control plane; only whoever names hosts in O(k8n.cluster.ip_list#inventory:control_plane) or
    O(k8n.cluster.ip_list#inventory:etcd) does. M(k8n.cluster.deployed_check) compares any inventory with it. Commit the
    file; it holds no secret.
  - The other Kubespray variables go to C(.k8n/settings.json), with which M(k8n.cluster.cluster_plan) compares the
    inventory. Values that may be secret are not stored. If the file is missing, it is written when Kubespray has run,
    or with O(adopt). If it cannot be written, that is a warning.
  - Fails if an existing file cannot be read. O(adopt) replaces a damaged file and keeps a copy, but never replaces a
    file of a newer release. Writes C(.k8n/.gitignore) if it is missing, and warns if git still ignores the files.
  - Runs on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  settings:
    description: The result of M(k8n.cluster.kubespray_settings), or the name that a task has registered it by.
    type: raw
    default: {}
  etcd_names:
    description: For each host that is an etcd member its name in etcd, as M(k8n.cluster.cluster_check) returns them.
    type: dict
    default: {}
  nodes:
    description:
      - The names of the cluster's nodes. A host that has left the inventory stays in the file as long as it is one of
        them, since M(k8n.cluster.cluster_plan) needs its address to remove it.
    type: list
    elements: str
    default: []
  installed:
    description:
      - Whether the installed Kubespray has just run. Otherwise the version that was written down before stays, as long
        as the cluster has the same Kubernetes, and so do the settings of hosts that were written down.
    type: bool
    default: false
  adopt:
    description:
      - Write the files also where the playbook C(k8n.cluster.init) has not made the directory. All settings then count
        as deployed.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Keep to what is deployed
  k8n.cluster.cluster_record:
    settings: __settings
  run_once: true
"""

RETURN = r"""
path:
  description: The file, V(null) where none is written, also where the inventory has no group C(etcd).
  type: str
  returned: success
  sample: /home/me/prod/.k8n/deployed.json
"""

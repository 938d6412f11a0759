#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_restore
short_description: Restore a snapshot on installed or blank control plane hosts (building block)
version_added: 0.2.0
author:
  - The k8n maintainers (@k8n)
description:
  - The core of the playbook C(k8n.cluster.restore). It checks the snapshot against the hosts, prints what will be lost,
    asks for the cluster's name, and runs each step as a child C(ansible-playbook).
  - The extra variable C(k8n_restore_cluster) replaces the prompt. Check mode stops before it.
  - A rebuild records its progress in C(.k8n/restore.json) and resumes from there.
  - Run it once, with C(run_once).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  snapshot:
    description: The result of C(k8n.cluster.snapshot_store) for an opened snapshot, or the name of the registered
      variable.
    type: raw
    required: true
  probes:
    description: The result of C(k8n.cluster.restore_probe) for each host, or the name of the registered variable.
    type: raw
    required: true
  settings:
    description: The result of C(k8n.cluster.kubespray_settings), or the name of the registered variable.
    type: raw
    required: true
"""

EXAMPLES = r"""
- name: Restore the cluster
  k8n.cluster.cluster_restore:
    snapshot: opened
    probes: probe
    settings: settings
  run_once: true
"""

RETURN = r"""
rebuild:
  description: Whether the control plane is rebuilt on blank hosts.
  returned: success
  type: bool
"""

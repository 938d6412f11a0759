#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: snapshot_unpack
short_description: Create a cluster directory from a snapshot (building block)
version_added: 0.3.0
author:
  - The k8n maintainers (@k8n)
description:
  - Writes the inventory, settings and state files of a snapshot, and copies the snapshot into C(.k8n/snapshots). It
    replaces no file and contacts no host.
  - An encrypted snapshot needs the variable C(k8n_snapshot_identity).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  snapshot:
    description: The snapshot file on the control node.
    type: str
    required: true
  path:
    description: The new cluster directory.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Unpack the cluster directory
  k8n.cluster.snapshot_unpack:
    snapshot: 2026-03-01T02-00-00Z.tar.gz
    path: prod
"""

RETURN = r"""
path:
  description: The absolute path of the cluster directory.
  returned: success
  type: str
  sample: /home/admin/prod
"""

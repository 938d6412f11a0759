# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: upgrade_path
short_description: List the Kubespray releases of an upgrade (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - For each release, lists what it installs, the inventory settings that it no longer reads, changed defaults, and
    the upgrade commands. This information is read from the releases.
  - Runs on the control node and contacts no host. Each release is fetched into a temporary directory.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  made_by:
    description: The Kubespray release that deployed the cluster. Defaults to the release recorded in
      C(.k8n/deployed.json) beside the inventory.
    type: str
    default: ""
  version:
    description: The target release. Defaults to the newest release.
    type: str
    default: ""
  source:
    description: URL or path of Kubespray's repository. Defaults to the source of the installed release.
    type: str
    default: ""
  proxy:
    description: The proxy used to reach the repository.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Show the upgrade path
  k8n.cluster.upgrade_path:
    version: v2.31.0
"""

RETURN = r"""
releases:
  description: The releases to upgrade through, in order. Empty if the cluster is already at the target release.
  returned: success
  type: list
  elements: str
  sample: [v2.30.0, v2.31.0]
"""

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
  - Says for each release what it brings, which settings of this inventory it no longer reads, which defaults mean
    something else, and the commands of that step. All of it is read from the releases themselves.
  - Works on the control node and contacts no host. Each release is fetched into a folder that is removed in the end.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
seealso:
  - module: k8n.cluster.controller_plan
options:
  made_by:
    description: The release that made the cluster. By default C(.k8n/deployed.json) beside the inventory says it.
    type: str
    default: ""
  version:
    description: The release to go to. By default the newest one.
    type: str
    default: ""
  source:
    description: URL or path of Kubespray's repository. By default the one that the installed release came from.
    type: str
    default: ""
  proxy:
    description: The proxy to the repository.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Say through which releases it goes
  k8n.cluster.upgrade_path:
    version: v2.31.0
"""

RETURN = r"""
releases:
  description: The releases to go through, in order; none where the cluster has the wanted one.
  returned: success
  type: list
  elements: str
  sample: [v2.30.0, v2.31.0]
"""

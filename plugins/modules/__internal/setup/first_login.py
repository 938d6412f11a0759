# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: first_login
short_description: Test the SSH login for a new cluster (building block)
version_added: 0.4.0
author:
  - The k8n maintainers (@k8n)
description:
  - Logs in to every host with the directory's inventory and the options of this run, and fails if that does not work.
  - Does nothing in check mode, for a deployed cluster, or if C(site.yml) was edited. Changes no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  path:
    description: The cluster directory.
    type: path
    required: true
"""

EXAMPLES = r"""
- name: Test the SSH login
  k8n.cluster.first_login:
    path: prod
"""

RETURN = r"""
checked:
  description: Whether a command ran on every host.
  type: bool
  returned: success
"""

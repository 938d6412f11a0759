# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_site
short_description: Run site.yml of a cluster directory (building block)
version_added: 0.2.0
author:
  - The k8n maintainers (@k8n)
description:
  - Runs C(site.yml) as a child run with the directory's C(ansible.cfg) and inventory, and with the Ansible that
    C(k8n.cluster.controller) installed there, if any. It always reports a change.
  - A child run inherits the options and passwords of this run and the C(vars) of the play, and its output is live.
    It stops if this run is interrupted or killed.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    details: Nothing runs.
  diff_mode:
    support: none
    details: It returns no diff of its own.
options:
  path:
    description: The cluster directory.
    type: path
    required: true
"""

EXAMPLES = r"""
- name: Deploy the cluster
  k8n.cluster.cluster_site:
    path: /home/me/prod
"""

RETURN = r"""
path:
  description: The absolute path of the cluster directory.
  type: str
  returned: always
  sample: /home/me/prod
rc:
  description: The exit status of the child run that failed, or V(0).
  type: int
  returned: success, or if a child run failed
  sample: 0
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: controller_verify
short_description: Check an installation against Kubespray's requirements (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Checks an installation created by the role P(k8n.cluster.controller#role) against Kubespray's C(requirements.txt),
    supported ansible-core versions and collection dependencies.
  - Fails with a list of all missing or mismatched dependencies. Runs on the control node and changes nothing.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  path:
    description: The installation directory.
    type: path
    required: true
  ara:
    description: Whether ARA must also be installed.
    type: bool
    default: false
  activate:
    description: Path of the activation script to show in the final message.
    type: path
"""

EXAMPLES = r"""
- name: Verify the current installation
  k8n.cluster.controller_verify:
    path: /home/me/prod/.k8n/controller/current
"""

RETURN = r"""
kubespray:
  description: The installed Kubespray version.
  type: str
  returned: success
  sample: 2.31.0
ansible_core:
  description: The installed ansible-core version.
  type: str
  returned: success
  sample: 2.18.19
python:
  description: The installation's Python version.
  type: str
  returned: success
  sample: 3.11.2
"""

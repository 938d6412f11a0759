# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: controller_pin
short_description: Record the installed Kubespray release in kubespray.cfg (building block)
version_added: 0.5.0
author:
  - The k8n maintainers (@k8n)
description:
  - Writes the release, its commit, its source and the version of ansible-core to C(kubespray.cfg) in the cluster
    directory. Comments in that file stay. Runs on the control node.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  directory:
    description: The cluster directory.
    type: path
    required: true
  release:
    description: The installation directory.
    type: path
    required: true
  origin:
    description: The C(origin) that C(k8n.cluster.controller_plan) returned.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Record the release
  k8n.cluster.__internal.setup.controller_pin:
    directory: "{{ plan.directory }}"
    release: "{{ plan.release }}"
    origin: "{{ plan.origin }}"
"""

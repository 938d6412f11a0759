#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: stored_arguments
short_description: Drop obsolete arguments from kubeadm's ConfigMaps (building block)
version_added: 0.3.0
author:
  - The k8n maintainers (@k8n)
description:
  - kubeadm upgrades with the configuration in the cluster. This removes the feature gates, flags and admission plugins
    that the inventory no longer has, because the new version may reject them. Nothing restarts.
  - Run it on a control plane host with C(become). In check mode it does nothing.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
"""

EXAMPLES = r"""
- name: Drop obsolete arguments from kubeadm's ConfigMaps
  k8n.cluster.stored_arguments:
  become: true
"""

RETURN = r"""
dropped:
  description: The removed entries.
  returned: success
  type: list
  elements: str
  sample: [PodSecurityPolicy]
"""

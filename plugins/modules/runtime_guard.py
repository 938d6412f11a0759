#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: runtime_guard
short_description: Protect the containers of a second container runtime (building block)
version_added: 0.3.0
author:
  - The k8n maintainers (@k8n)
description:
  - Fails if Docker or CRI-O runs on a node whose C(container_manager) is another one, unless the extra variable
    C(k8n_confirm) lists C(container_manager). Kubespray would uninstall it, with its containers and volumes.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  container_manager:
    description: Kubespray's variable C(container_manager).
    type: str
    default: containerd
  only_if:
    description: Check only if this path exists.
    type: path
    default: /
"""

EXAMPLES = r"""
- name: Protect the containers of a second container runtime
  k8n.cluster.runtime_guard:
    only_if: /etc/kubernetes/kubelet.conf
  become: true
"""

RETURN = r"""
others:
  description: The other container runtimes that run.
  returned: success
  type: list
  elements: str
  sample: [docker]
"""

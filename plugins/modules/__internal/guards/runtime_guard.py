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
  - Fails if Docker, CRI-O or containerd runs on a host whose C(container_manager) is another one, unless the extra
    variable C(k8n_confirm) lists C(container_manager). Kubespray would uninstall it, with its containers and volumes.
    An unused Docker or containerd passes on a host that has not joined.
  - Fails if other packages, such as Podman, would be removed with runc, unless C(k8n_confirm) lists
    C(runc_package_name).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  container_manager:
    description: Kubespray's variable C(container_manager).
    type: str
    default: containerd
  runc_package_name:
    description: Kubespray's variable C(runc_package_name).
    type: str
    default: runc
    version_added: 0.4.0
  kube_config_dir:
    description: Kubespray's variable C(kube_config_dir).
    type: path
    default: /etc/kubernetes
    version_added: 0.4.0
  only_if:
    description: Check only if this path exists.
    type: path
    default: /
  inspect_only:
    description: Return RV(inspection) instead of failing.
    type: bool
    default: false
    version_added: 0.4.0
"""

EXAMPLES = r"""
- name: Protect the containers of a second container runtime
  k8n.cluster.runtime_guard:
  become: true
"""

RETURN = r"""
others:
  description: The other container runtimes that run.
  returned: success
  type: list
  elements: str
  sample: [docker]
drains:
  description: Whether Kubespray would try to drain the host before it uninstalls them.
  returned: success, unless O(inspect_only=true)
  type: bool
  version_added: 0.5.0
inspection:
  description: What the host has reported, for C(k8n.cluster.cluster_plan).
  returned: with O(inspect_only=true)
  type: dict
  version_added: 0.4.0
"""

#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: namespace_guard
short_description: Protect the namespace of cert-manager (building block)
version_added: 0.3.0
author:
  - The k8n maintainers (@k8n)
description:
  - Fails if the installed Kubespray deletes the namespace of cert-manager and that namespace may exist, unless the
    extra variable C(k8n_confirm) lists C(cert_manager_namespace).
  - Run it as root on the first control plane host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  bin_dir:
    description: Kubespray's variable C(bin_dir).
    type: path
    default: /usr/local/bin
  kube_config_dir:
    description: Kubespray's variable C(kube_config_dir).
    type: path
    default: /etc/kubernetes
"""

EXAMPLES = r"""
- name: Protect the namespace of cert-manager
  k8n.cluster.namespace_guard:
  become: true
"""

RETURN = r"""
namespace:
  description: The namespace that Kubespray deletes, or an empty string.
  returned: success
  type: str
  sample: cert-manager
"""

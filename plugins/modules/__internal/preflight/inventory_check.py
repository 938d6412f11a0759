# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: inventory_check
short_description: Check an inventory for errors (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Fails if the inventory has no control plane host, or if Kubespray would skip hosts because their group has a
    legacy name (C(kube-master), C(kube-node), C(k8s-cluster), C(calico-rr)).
  - Fails if an unknown variable starts with C(k8n_), and suggests the correct name.
  - Reports all errors together. Runs on the control node and contacts no host.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  all_hosts:
    description: Whether to refuse an extra variable C(k8n_hosts) that leaves out cluster hosts. Set it in a playbook
      that does not read that variable.
    type: bool
    default: false
    version_added: 0.3.0
  control_plane:
    description: Whether the inventory must have a control plane host. If V(false), any cluster host is sufficient.
    type: bool
    default: true
  read_only:
    description: Whether the playbook changes no host. Extra variables that name other hosts then cause only a warning.
    type: bool
    default: false
    version_added: 0.4.0
"""

EXAMPLES = r"""
- name: Check the inventory before contacting any host
  k8n.cluster.inventory_check:
  run_once: true
"""

RETURN = r"""
directory:
  description: The inventory directory. Host facts cannot override it.
  returned: success
  type: str
  sample: /home/me/prod
"""

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_reset
short_description: Confirm a reset by cluster name (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Says what a reset of the whole cluster takes, and asks for its name at the terminal. It fails where the answer is
    another one, or where nobody is there.
  - The extra variable C(k8n_reset) with the name stands for the answer. In C(group_vars) it counts for nothing.
  - The name is the one that C(.k8n/deployed.json) has, else Kubespray's variable C(cluster_name).
  - It resets nothing itself. The playbook C(k8n.cluster.reset) does.
  - Works on the control node and contacts no host. Run it once, with C(run_once).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  settings:
    description: The result of M(k8n.cluster.kubespray_settings), or the name that a task has registered it by.
    type: raw
    required: true
"""

EXAMPLES = r"""
- name: Say what goes, and ask for the name of the cluster
  k8n.cluster.cluster_reset:
    settings: settings
  run_once: true
  any_errors_fatal: true
"""

RETURN = r"""
confirmed:
  description: Whether the cluster was named. V(false) in check mode, in which nobody is asked.
  returned: success
  type: bool
snapshot:
  description: Whether a snapshot of etcd is to come first, which is only asked at the terminal.
  returned: success
  type: bool
directory:
  description: The directory of the inventory, whatever a fact of a host says.
  returned: success
  type: str
  sample: /home/me/prod
"""

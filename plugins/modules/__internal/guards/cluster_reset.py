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
  - Shows what a cluster reset deletes, and prompts for the cluster name. It fails if the name is wrong or there is no
    terminal.
  - To skip the prompt, set the extra variable C(k8n_reset) to the cluster name. The variable is ignored in
    C(group_vars).
  - The name comes from C(.k8n/deployed.json), otherwise from Kubespray's C(cluster_name).
  - The playbook C(k8n.cluster.reset) performs the actual reset.
  - Runs on the control node and contacts no host. Run it once, with C(run_once).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  settings:
    description: The result of C(k8n.cluster.kubespray_settings), or the name of the registered variable.
    type: raw
    required: true
"""

EXAMPLES = r"""
- name: Show what will be deleted and prompt for the cluster name
  k8n.cluster.cluster_reset:
    settings: settings
  run_once: true
  any_errors_fatal: true
"""

RETURN = r"""
confirmed:
  description: Whether the reset was confirmed. V(false) in check mode, which does not prompt.
  returned: success
  type: bool
snapshot:
  description: Whether the user chose to take an etcd snapshot first. This is offered only on a terminal.
  returned: success
  type: bool
directory:
  description: The inventory directory. Host facts cannot override it.
  returned: success
  type: str
  sample: /home/me/prod
"""

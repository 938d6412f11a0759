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
  - The name is that of the inventory's directory.
  - The playbook C(k8n.cluster.reset) performs the actual reset.
  - Runs on the control node and contacts no host. Run it once, with C(run_once).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
options:
  done:
    description: Whether the hosts are reset. If so, the state files are deleted and the credentials moved aside.
    type: bool
    default: false
    version_added: 0.6.0
"""

EXAMPLES = r"""
- name: Show what will be deleted and prompt for the cluster name
  k8n.cluster.cluster_reset:
  run_once: true
  any_errors_fatal: true
"""

RETURN = r"""
confirmed:
  description: Whether the reset was confirmed. V(false) in check mode, which does not prompt.
  returned: success
  type: bool
snapshot:
  description: Whether to take an etcd snapshot first.
  returned: success
  type: bool
"""

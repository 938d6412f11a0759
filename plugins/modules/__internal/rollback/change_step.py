# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: change_step
short_description: Run one task of a change that can be rolled back (building block)
version_added: 0.5.0
author:
  - The k8n maintainers (@k8n)
description:
  - Does nothing unless C(k8n.cluster.apply) has started the run. It needs C(become).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    support: none
    details: C(k8n.cluster.apply) starts no run in check mode.
options:
  step:
    description: The task to run.
    type: str
    required: true
    choices:
      survey: Derive the files and objects that the change may rewrite. Run it once.
      save: Save them on this host.
      watch: Stop this run as soon as a component of this host is in a crash loop.
      start_drain: Have the kubelet delete its checkpoints when it starts, and return the options of the drain.
      end_drain: Let the kubelet keep its checkpoints again.
      uncordon: Uncordon the drained nodes. Delegate it to a control plane host.
      stable: Wait until the components of this host stay up.
      difference: Print what has changed in the saved files.
      findings: Report the blocking findings to the parent run.
      inspect: Report the components that are down, with their errors.
      restore_files: Restore the files, and restart the components.
      restore_objects: Restore the API objects, unless another host has done so.
  checked:
    description: For O(step=findings), the name of the registered result of C(k8n.cluster.cluster_check).
    type: raw
  wanted:
    description: For O(step=findings), the name of the registered result of C(k8n.cluster.preflight_settings).
    type: raw
"""

EXAMPLES = r"""
- name: Restore the saved files
  k8n.cluster.__internal.rollback.change_step:
    step: restore_files
  become: true
"""

RETURN = r"""
node:
  description: The name of the host's node. The other return values are options of C(k8n.cluster.node_drain).
  returned: for O(step=start_drain)
  type: str
  sample: node1
"""

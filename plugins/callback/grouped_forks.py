# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Start the processes of a task together."""

from __future__ import annotations

DOCUMENTATION = r"""
name: grouped_forks
type: aggregate
short_description: Start the processes of a task together, so that the system copies less memory
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Ansible evaluates each task in a process of its own for each host. After it has started one, the system copies each
    page of memory that either of the two touches, and the main process touches many for the next host's variables.
  - With this callback it collects the variables of as many hosts as C(forks) has room for, and then starts their
    processes one right after the other. The more hosts, the more that saves.
  - Python's garbage collector in those processes leaves alone what they have from the main process. It would look
    through it in each of them, and so make the system copy that, too.
  - All results are the same, and hosts start in the same order. It prints nothing, except for one warning where a
    later ansible-core has changed what it works on. Then it does nothing.
options:
  enabled:
    description: Whether it does anything; V(false) switches it off for a run without a change of C(callbacks_enabled).
    type: bool
    default: true
    ini:
      - section: callback_grouped_forks
        key: enabled
    env:
      - name: K8N_GROUPED_FORKS
requirements:
  - enabled with C(callbacks_enabled) in the configuration
notes:
  - Only the strategy C(linear), which is Ansible's default and Kubespray's, starts processes together, and not for a
    task with C(throttle) or an include in a loop.
  - Where an error in one host's variables ends the run, the hosts before it in its group have not begun that task.
seealso:
  - plugin: k8n.cluster.compiled_templates
    plugin_type: callback
  - name: What it saves
    description: The measurements in the collection's repository.
    link: https://github.com/k8n/cluster/blob/main/docs/support.md
"""

EXAMPLES = r"""
ansible.cfg: |
  # Enable it for all runs from this folder.
  [defaults]
  callbacks_enabled = k8n.cluster.grouped_forks

shell: |
  # One run without it.
  K8N_GROUPED_FORKS=false ansible-playbook site.yml
"""

from typing import Any

from ansible.plugins.callback import CallbackBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible import grouped_forks


class CallbackModule(CallbackBase):
    """Only whether; the work is done where the strategy starts its workers."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "k8n.cluster.grouped_forks"
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_start(self, playbook: Any) -> None:
        if self.get_option("enabled"):
            grouped_forks.enable()

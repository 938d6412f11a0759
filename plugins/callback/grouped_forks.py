# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fork the worker processes of a task together."""

from __future__ import annotations

DOCUMENTATION = r"""
name: grouped_forks
type: aggregate
short_description: Fork a task's workers together to reduce memory copying
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Ansible forks a worker for each task and host. Between forks it collects the next host's variables, which causes
    many copy-on-write page faults.
  - This callback collects the variables of up to C(forks) hosts first, then forks their workers in the same order.
  - It delays a worker only while no other result is outstanding, so each worker starts from the state in which it was
    queued. The gain is largest if C(forks) is at least the number of hosts.
  - It also makes the workers' garbage collector skip inherited objects, which would cause more copying.
  - It prints nothing. If it detects that the ansible-core internals it relies on have changed, it warns once and
    disables itself.
options:
  enabled:
    description: Set to V(false) to disable the callback without editing C(callbacks_enabled).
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
  - Only the C(linear) strategy, which Kubespray uses, is affected. Tasks with C(throttle) and includes in a loop are
    not grouped.
  - If an error in one host's variables aborts the run, earlier hosts in its group have not started the task.
seealso:
  - plugin: k8n.cluster.compiled_templates
    plugin_type: callback
  - name: Speed callbacks
    description: How to enable and disable them.
    link: https://github.com/k8n/cluster/blob/main/docs/support.md#speed-callbacks
"""

EXAMPLES = r"""
ansible.cfg: |
  # Enable it for all runs from this directory.
  [defaults]
  callbacks_enabled = k8n.cluster.grouped_forks

shell: |
  # Disable it for one run.
  K8N_GROUPED_FORKS=false ansible-playbook site.yml
"""

from typing import Any

from ansible.plugins.callback import CallbackBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import grouped_forks


class CallbackModule(CallbackBase):
    """Patch Ansible's strategy, so that it forks the worker processes of a task together."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "k8n.cluster.grouped_forks"
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_start(self, playbook: Any) -> None:
        if self.get_option("enabled"):
            grouped_forks.enable()

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Load filter and test plugins once in a run."""

from __future__ import annotations

DOCUMENTATION = r"""
name: loaded_filters
type: aggregate
short_description: Preload the filters and tests of ansible-core and ansible.utils
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Ansible forks a worker for each task and host, and each worker loads the filter and test plugins again. In a
    Kubespray run, this takes a tenth of the control node's CPU time, or a fifth with ansible-core 2.19.
  - This callback loads the plugins of ansible-core in the main process, and those of C(ansible.utils) after their
    first use. If a Python package is installed or removed on the control node, they are reloaded before the next
    task.
  - Other plugins can keep state, such as a random generator, so each worker still imports them itself.
  - It prints nothing. If it detects that the ansible-core internals it relies on have changed, it warns once and
    disables itself.
options:
  enabled:
    description: Set to V(false) to disable the callback without editing C(callbacks_enabled).
    type: bool
    default: true
    ini:
      - section: callback_loaded_filters
        key: enabled
    env:
      - name: K8N_LOADED_FILTERS
requirements:
  - enabled with C(callbacks_enabled) in the configuration; the audit applies it within its own task in any case
notes:
  - If there are custom filters outside a collection, such as in C(filter_plugins), no filters are preloaded, because
    Ansible loads these together with its own. The same applies to tests.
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
  callbacks_enabled = k8n.cluster.loaded_filters

shell: |
  # Disable it for one run.
  K8N_LOADED_FILTERS=false ansible-playbook site.yml
"""

from typing import Any

from ansible.plugins.callback import CallbackBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import found_plugins


class CallbackModule(CallbackBase):
    """Load the plugins in the main process, before it forks the workers of a task."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "k8n.cluster.loaded_filters"
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_start(self, playbook: Any) -> None:
        if self.get_option("enabled"):
            found_plugins.enable()

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        found_plugins.take_in()

    def v2_playbook_on_handler_task_start(self, task: Any) -> None:
        found_plugins.take_in()

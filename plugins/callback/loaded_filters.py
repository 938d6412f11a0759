# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Load filter and test plugins once in a run."""

from __future__ import annotations

DOCUMENTATION = r"""
name: loaded_filters
type: aggregate
short_description: Load filter and test plugins once in a run, not in each task of each host
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Ansible evaluates each task in a process of its own for each host, and each of them loads all filter and test
    plugins when its first template needs one. That is a tenth of what the control node computes in a run of Kubespray,
    and a fifth with ansible-core 2.19.
  - With this callback the main process loads them before a task starts, and each process has them from there. A role
    that brings more of them has all loaded once more.
  - Ansible searches all files of a collection each time that a task uses one of its filters or tests, such as
    C(ansible.utils.ipwrap). With this callback the main process searches after the first such task, and later tasks
    have its answer.
  - All values are the same. It prints nothing, except for one warning where a later ansible-core has changed what it
    works on. Then it does nothing.
options:
  enabled:
    description: Whether it does anything; V(false) switches it off for a run without a change of C(callbacks_enabled).
    type: bool
    default: true
    ini:
      - section: callback_loaded_filters
        key: enabled
    env:
      - name: K8N_LOADED_FILTERS
requirements:
  - enabled with C(callbacks_enabled) in the configuration
notes:
  - The Python code of filter and test plugins beside a playbook and in its roles runs in the main process, even if no
    template uses them. That of a collection runs there once a template has used one of its filters or tests.
  - Only the first task that uses a deprecated name of a filter or test gets Ansible's warning.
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
  callbacks_enabled = k8n.cluster.loaded_filters

shell: |
  # One run without it.
  K8N_LOADED_FILTERS=false ansible-playbook site.yml
"""

from typing import Any

from ansible.plugins.callback import CallbackBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible import found_plugins


class CallbackModule(CallbackBase):
    """The main process has the plugins before it starts the processes of a task."""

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

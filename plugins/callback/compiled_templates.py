# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compile each Jinja template only once per run."""

from __future__ import annotations

DOCUMENTATION = r"""
name: compiled_templates
type: aggregate
short_description: Compile each template once per run
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Ansible forks a worker for each task and host, and each worker compiles its templates again. In a Kubespray run,
    this takes more than half of the control node's CPU time.
  - This callback caches compiled templates in the run's temporary directory and shares them between workers and the
    child runs of an operation. It also avoids copying the strings of a role each time the role is loaded.
  - Before ansible-core 2.19, a variable such as Kubespray's C(downloads) is evaluated once for a task's arguments and
    once for its conditions, unless it uses a lookup or filter whose result can vary.
  - Before ansible-core 2.19, templates that Jinja2 evaluates at compile time, such as C({{ '%H:%M' | strftime }}),
    are not cached, and a self-referencing variable is reported as C(maximum recursion depth exceeded).
  - On ansible-core 2.19 and later, it avoids wrapping all host variables for each template, copying them when a
    filter copies its arguments (as in C(ansible.utils) 5.1), and searching all loaded files for the source of a
    deprecation warning.
  - It prints nothing. If it detects that the ansible-core internals it relies on have changed, it warns once and
    disables itself.
options:
  enabled:
    description: Set to V(false) to disable the callback without editing C(callbacks_enabled).
    type: bool
    default: true
    ini:
      - section: callback_compiled_templates
        key: enabled
    env:
      - name: K8N_COMPILED_TEMPLATES
requirements:
  - enabled with C(callbacks_enabled) in the configuration; the audit applies it within its own task in any case
notes:
  - Compiled code contains the template's text, which can include secrets from C(no_log) tasks, template files or
    vaulted templates. It is stored in the private per-run directory under C(local_tmp). Ansible removes that
    directory on exit, but not after SIGKILL, SIGTERM or SIGHUP.
seealso:
  - name: Speed callbacks
    description: How to enable and disable them.
    link: https://github.com/k8n/cluster/blob/main/docs/support.md#speed-callbacks
"""

EXAMPLES = r"""
ansible.cfg: |
  # Enable it for all runs from this directory.
  [defaults]
  callbacks_enabled = k8n.cluster.compiled_templates

shell: |
  # Enable it for one run of a Kubespray playbook.
  ANSIBLE_CALLBACKS_ENABLED=k8n.cluster.compiled_templates \
    ansible-playbook -i inventory -b kubernetes_sigs.kubespray.cluster
"""

from typing import Any

from ansible.plugins.callback import CallbackBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import (
    compiled_code,
    compiled_templates,
)


class CallbackModule(CallbackBase):
    """Patch ansible-core to cache compiled templates, and update that cache before each task."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "k8n.cluster.compiled_templates"
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_start(self, playbook: Any) -> None:
        if self.get_option("enabled"):
            compiled_templates.enable()

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        compiled_code.take_in()

    def v2_playbook_on_handler_task_start(self, task: Any) -> None:
        compiled_code.take_in()

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: skipped
short_description: Tell whether the current task is skipped to avoid a fault of Kubespray
author: The k8n maintainers (@k8n)
description:
  - Use this lookup in the C(when) of the import that runs Kubespray. Ansible then evaluates it for each task and each
    loop item.
options:
  _terms:
    description: A dictionary that maps the name of a task to the condition under which it is skipped.
    type: list
    elements: dict
    required: true
"""

EXAMPLES = "\n# Only the collection calls this lookup.\n"

from multiprocessing import current_process, parent_process
from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.templates import trusted


class LookupModule(LookupBase):
    """Evaluate the `skip` conditions of plugin_utils/_kubespray/faults.yml."""

    def run(
        self, terms: list[Any], variables: dict[str, Any] | None = None, **kwargs: Any
    ) -> list[bool]:
        # No variable has the task's name. Ansible's worker process has the task; its main process, which evaluates the
        # conditions of meta tasks, has none. A worker without it is an error, because some skips protect data.
        task = vars(current_process())["_task"] if parent_process() else None
        condition = terms[0].get(task.name) if task else None
        if condition is None:
            return [False]
        return [
            self._templar.template(trusted(f"{{{{ 'skip' if ({condition}) else 'run' }}}}"))
            == "skip"
        ]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read a host's evidence, and return it validated and without secrets."""

from __future__ import annotations

import time
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._arguments import LOGIN
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._evidence import masking, records
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import failed_run, passwords
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.rollback import child
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView


class ActionModule(ControllerAction):
    """Connects the module of the same name to plugin_utils/_evidence."""

    _requires_connection = True

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        host, hostvars = task_vars["inventory_hostname"], task_vars["hostvars"]
        variables = Settled(hostvars[host])
        directories = {name: variables[name] for name in LOGIN if name in variables}
        request = RunView(self, task_vars).extra.get(failed_run.REQUEST)
        # An age, because the host's clock may differ.
        age = {"seconds": time.time() - request["began"]} if request else {}
        result = self._execute_module(module_args={**directories, **age}, task_vars=task_vars)
        mask = masking.of_hosts(self._loader, hostvars, [host], passwords.typed().values())
        found = records.cleaned(result, mask)
        # Report at once, so that a host that hangs does not delay the evidence of the others.
        if request:
            child.report(request["reports"], failed_run.KIND, host, found)
        return {"records": found}

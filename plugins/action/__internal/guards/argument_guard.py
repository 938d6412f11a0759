# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stop before Kubespray configures a component with a flag, feature gate or plugin that it rejects."""

from __future__ import annotations

from itertools import zip_longest
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PROGRAMS
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import (
    arguments as passed,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.outside import printable


class ActionModule(ControllerAction):
    """Run the argument_guard module with the arguments from plugin_utils/_kubespray/settings/arguments."""

    _requires_connection = True
    spec: ClassVar = PROGRAMS

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view, host = RunView(self, task_vars), task_vars["inventory_hostname"]
        if view.root is None or not any(map(task_vars.get, passed.VARIABLES)):
            return {"rejected": []}
        values = view.variables.of_host(host)
        trials = [*passed.arguments_to_test(values)]
        result = self._execute_module(
            "k8n.cluster.argument_guard", {**arguments, "trials": trials}, task_vars=task_vars
        )
        answers = [*zip_longest(trials, [*result.get("rejected", ())][: len(trials)])]
        if refused := [
            f"REFUSED: {trial['component']} {values.text('kube_version')} rejects {trial['variable']}: "
            f"{printable(why)}."
            for trial, why in answers
            if why
        ]:
            raise RefusedError(
                "\n".join(refused),
                "Kubespray was not started. Remove the entries above from the variables.",
            )
        if unchecked := sorted({trial["variable"] for trial, why in answers if why is None}):
            say(
                f"{host}: not tried on the binaries, which are not available yet: {', '.join(unchecked)}."
            )
        return {"rejected": [why for _trial, why in answers]}

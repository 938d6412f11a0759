# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stop before Kubespray configures a component with a flag, feature gate or plugin that it rejects."""

from __future__ import annotations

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
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.options import CONFIRM
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.shape import Added, fits
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.module_failure import one_line
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.outside import printable

_SHAPE = {"outcomes": [{key: Added(str) for key in ("rejected", "unavailable", "error")}]}
_KUBELET_UNIT = "/etc/systemd/system/kubelet.service"


class ActionModule(ControllerAction):
    """Run the argument_guard module with the arguments from plugin_utils/_kubespray/settings/arguments."""

    _requires_connection = True
    only_refuses = True
    spec: ClassVar = PROGRAMS

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view, host = RunView(self, task_vars), task_vars["inventory_hostname"]
        if view.root is None or not any(map(task_vars.get, passed.VARIABLES)):
            return {"rejected": []}
        values = view.variables.of_host(host)
        trials = [*passed.arguments_to_test(values)]
        outcomes = self._outcomes(trials, arguments, task_vars)

        def having(key: str) -> list[tuple[dict[str, Any], str]]:
            pairs = zip(trials, outcomes, strict=True)
            return [(trial, printable(str(each[key]))) for trial, each in pairs if each.get(key)]

        if refused := [
            f"REFUSED: {trial['component']} {values.text('kube_version')} rejects {trial['variable']}: {why}."
            for trial, why in having("rejected")
        ]:
            raise RefusedError(
                "\n".join(refused),
                "Kubespray was not started. Remove the entries above from the variables.",
            )
        failed = {trial["variable"]: why for trial, why in having("error")}
        unconfirmed = [name for name in failed if name not in view.confirmed]
        # A blank host has no component to break, and may lack Python until Kubespray installs it.
        if unconfirmed and self._low_level_execute_command(f"test ! -e {_KUBELET_UNIT}")["rc"]:
            names = ",".join([*view.confirmed, *unconfirmed])
            raise RefusedError(
                "\n".join(
                    f"REFUSED: cannot test {name} on {host}: {failed[name]}" for name in unconfirmed
                ),
                "Kubespray was not started, because a rejected entry would stop a component. Correct the error above. "
                f"To continue without the test, add: -e {CONFIRM}={names}",
            )
        untested = {
            **dict.fromkeys(passed.not_evaluated(values), "its value is not known before the run"),
            **{trial["variable"]: why for trial, why in having("unavailable")},
            **failed,
        }
        for name, why in untested.items():
            say(f"WARNING: {name} was not tested on {host}: {why}")
        return {"rejected": [each.get("rejected") for each in outcomes]}

    def _outcomes(
        self, trials: list[dict[str, Any]], arguments: dict[str, Any], task_vars: dict[str, Any]
    ) -> list[dict[str, Any]]:
        """Return the host's outcome for each trial. If the module fails, each outcome is that error."""
        if not trials:
            return []
        result = self._execute_module(
            "k8n.cluster.__internal.guards.argument_guard",
            {**arguments, "trials": trials},
            task_vars=task_vars,
        )
        if fits(result, _SHAPE) and len(result["outcomes"]) == len(trials):
            return list(result["outcomes"])
        return [{"error": one_line(str(result.get("msg") or "no result"))}] * len(trials)

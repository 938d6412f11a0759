# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One task of a protected change. The parent run passes its request as an extra variable, which no fact can set."""

from __future__ import annotations

import os
from collections.abc import Mapping
from contextlib import suppress
from functools import cached_property
from typing import Any, ClassVar

from ansible.errors import AnsibleError
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import CONFIGURED
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import levels
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit import waiver_variable
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Judged
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import watcher
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.maintenance import options
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.rollback import (
    answers,
    child,
    survey,
    wording,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.command import STEP

_AGENT = "k8n.cluster.__internal.rollback.change_agent"
_WATCH_SECONDS = 15


class ActionModule(ControllerAction):
    """Connects the module change_agent to plugin_utils/_lifecycle/rollback."""

    _requires_connection = True
    spec: ClassVar = {
        "step": {
            "type": "str",
            "required": True,
            "choices": [
                "survey", "save", "watch", "start_drain", "end_drain", "uncordon", "stable", "difference", "findings",
                "inspect", "start_pacing", "end_pacing", "restore_files", "restore_objects",
            ],
        },
        "checked": {"type": "raw"},
        "wanted": {"type": "raw"},
    }  # fmt: skip
    results = ("checked", "wanted")

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        self._view, self._variables, self._arguments = (
            RunView(self, task_vars),
            task_vars,
            arguments,
        )
        self._request: Mapping[str, Any] = self._view.extra.get(child.REQUEST, {})
        self._host = str(self._task.delegate_to or task_vars["inventory_hostname"])
        if not self._request and not (arguments["step"] == "stable" and STEP in os.environ):
            return {}
        try:
            return getattr(self, f"_{arguments['step']}")() or {}
        except (collection.KubesprayError, OSError) as exc:
            raise RefusedError("", str(exc)) from exc

    def _survey(self) -> None:
        request = self._request
        self._report("survey", survey.cluster(self._view, request["names"]), "")
        self._report("to_save", survey.to_save(self._view, request["follow_ups"]), "")

    def _save(self) -> None:
        wanted = child.read(self._request["reports"])["to_save"][""]
        if self._host not in self._view.control_plane:
            wanted["objects"] = None
        self._report("save", self._agent("save", **wanted))

    def _watch(self) -> None:
        # In the foreground, so that an error fails the task.
        seen = self._agent("watch", seen=[], seconds=0)["seen"]
        self._connection.close()

        def has_failed() -> bool:
            nonlocal seen
            # The run itself reports a host that it cannot reach.
            with suppress(AnsibleError, RefusedError):
                found = self._agent("watch", seen=seen, seconds=_WATCH_SECONDS)
                seen = found["seen"]
                if found["failures"]:
                    self._report("watch", answers.masked(found["failures"], self._secrets))
                    return True
            return False

        watcher.start(has_failed, self.cleanup)

    def _start_drain(self) -> dict[str, Any]:
        options_of_drain = self._drain_options()
        self._agent("checkpoints", paths=self._request["checkpoints"])
        return options_of_drain

    def _end_drain(self) -> dict[str, Any]:
        self._agent("checkpoints", paths=[])
        return self._drain_options()

    def _drain_options(self) -> dict[str, Any]:
        reader = waiver_variable.readers(self, self._variables)(self._host)
        return {
            "node": self._node(self._host),
            "gate": options.gate(reader, options.search_path())._asdict(),
            **options.of_drain(reader),
        }

    def _uncordon(self) -> None:
        self._agent("uncordon", nodes=[*map(self._node, self._request["drained"])])

    def _stable(self) -> None:
        self._agent("stable")

    def _start_pacing(self) -> None:
        self._agent("start_pacing")

    def _end_pacing(self) -> None:
        self._agent("end_pacing")

    def _difference(self) -> None:
        files = self._agent("difference")["files"]
        say(wording.difference(self._host, files, self._secrets is not None))
        self._report("difference", True)

    def _findings(self) -> None:
        checked, wanted = self._arguments["checked"], self._arguments["wanted"]
        found = []
        for place, result in {**checked["hosts"], "": checked["cluster"]}.items():
            own = wanted["levels"].get(place, wanted["run"]["levels"])
            found += [
                {"place": place, "id": each["id"], "message": each["message"]}
                for each in levels.apply(Judged(result["problems"]), own).problems
                if each["severity"] == levels.BLOCK
            ]
        if self._request.get("activated") and checked["workload"]:
            say(checked["workload"]["text"])
        self._report("findings", answers.masked(found, self._secrets) if found else [], "")

    def _inspect(self) -> None:
        found = self._agent("inspect")["failures"]
        self._report("inspect", answers.masked(found, self._secrets) if found else [])

    def _restore_files(self) -> dict[str, Any]:
        found = self._agent("restore_files")
        self._report("restore_files", found)
        return {"changed": bool(found["files"] or found["restarted"])}

    def _restore_objects(self) -> dict[str, Any]:
        if "restore_objects" in child.read(self._request["reports"]):
            return {}
        found = self._agent("restore_objects", nodes=[*map(self._node, self._request["drained"])])
        self._report("restore_objects", found)
        return {"changed": bool(found["objects"])}

    @cached_property
    def _secrets(self) -> list[str] | None:
        host = self._host if self._host in self._view.hosts else self._view.hosts[0]
        return survey.secrets(self._view, self._request.get("names", ()), host)

    def _node(self, host: str) -> str:
        given = Settled(self._view.hostvars[host]) if host in self._view.hosts else {}
        return str(given.get("kube_override_hostname") or host).lower()

    def _report(self, kind: str, found: object, host: str | None = None) -> None:
        child.report(self._request["reports"], kind, self._host if host is None else host, found)

    def _agent(self, step: str, **request: object) -> Any:
        """Run a step on the host, and return its validated result. Raises RefusedError."""
        variables = Settled(self._view.hostvars[self._host])
        directories = {name: variables[name] for name in CONFIGURED if name in variables}
        arguments = {"change": self._request.get("name", ""), "step": step, "request": request}
        result = self._execute_module(
            _AGENT, {**arguments, **directories}, task_vars=self._variables
        )
        if error := answers.error(step, result):
            if self._request:
                self._report("error", error)
            raise RefusedError("", f"The step {step} failed on {self._host}: {error}.")
        return result["found"]

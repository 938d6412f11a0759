# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The base class of the action plugins that run on the control node and contact no host."""

from __future__ import annotations

import gc
import os
from abc import abstractmethod
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any, ClassVar

from ansible import constants as C
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display
from ansible_collections.k8n.cluster.plugins.module_utils._problems import CONTROL_NODE, Fix

from ._ansible import registered, without_facts
from ._ansible.refused import RefusedError
from ._execution import fix_options, fix_paths
from ._files import private_file
from ._files.state.store import StateError
from ._progress import ending, journal, notice
from ._text.outside import printable_lines

display = Display()
_MOST_COLUMNS = 120


def bulleted(mistakes: Iterable[str]) -> str:
    """Format errors as a bulleted list, one per line."""
    return "\n".join(f"- {mistake}" for mistake in mistakes)


def say(text: str, color: str | None = None) -> None:
    """Print a message, with this run's options added to its commands. Untrusted text in it is made printable."""
    display.display(printable_lines(fix_options.added(text)), color=color)


def _say_refusal(refusal: RefusedError) -> None:
    if str(refusal):
        # Print it directly, because a task result shows line breaks as escape sequences.
        say(str(refusal), C.COLOR_ERROR)
        journal.note_cause(printable_lines(str(refusal)))
    # The executor or the run's summary has already printed why a step has stopped.
    elif f" on {CONTROL_NODE}:\n" in refusal.msg and not refusal.msg.startswith("STOPPED in"):
        say(refusal.msg, C.COLOR_ERROR)


def say_operation(task_vars: dict[str, Any]) -> None:
    """Tell the user if a run of apply, up, maintain or restore is in progress, unfinished or finished unattended.

    The notice is printed once per run, and not at all with the progress callback, which prints it at the end.
    """
    said, hosts = journal.own().with_suffix(".notice"), task_vars["groups"].get("all")
    if not hosts or C.DEFAULT_STDOUT_CALLBACK == "k8n.cluster.progress" or said.exists():
        return
    directory = task_vars["hostvars"][hosts[0]].get("inventory_dir")
    if directory and (text := notice.of(Path(str(directory))).text):
        said.touch()
        display.display(text)


def columns() -> int:
    """Return the maximum table width: $COLUMNS if it is set, or else the terminal's width.

    The terminal is not queried here, because since ansible-core 2.19 a task's process has none.
    """
    return min(int(os.environ.get("COLUMNS") or 0) or display.columns, _MOST_COLUMNS)


class ControllerAction(ActionBase):
    """An action that needs no connection, and that supports check mode."""

    TRANSFERS_FILES = False
    _requires_connection = False
    _supports_check_mode = True

    spec: ClassVar[dict[str, Any]] = {}
    # Whether an action that contacts its host fails only with a refusal, which the hosts' logs would not explain.
    only_refuses: ClassVar[bool] = False
    # Whether the action's variables include host facts. Needed to evaluate variables as Kubespray will see them.
    sees_facts: ClassVar[bool] = False
    # The names of the options whose value is an earlier task's result, or the name of its registered variable (see
    # _ansible/registered). An option in `results` takes a single result; one in `results_of_hosts` takes one per host.
    results: ClassVar[Sequence[str]] = ()
    results_of_hosts: ClassVar[Sequence[str]] = ()

    @abstractmethod
    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """Run the action with the task's validated `arguments`. Return the result's values; raises RefusedError."""

    def update(self, path: Path, text: str) -> str:
        """Write an owner-only file if its content differs, as private_file.update does. Raises RefusedError."""
        try:
            return private_file.update(path, text, self._task.check_mode)
        except (OSError, ValueError) as exc:
            raise RefusedError("", f"{path} cannot be written: {exc}.") from exc

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        arguments = self.validate_argument_spec(argument_spec=self.spec)[1]
        # Run the garbage collector less often. A task's objects live until its process exits, so a collection would
        # free nothing.
        gc.set_threshold(100_000)
        fix_paths.use(self._task.get_play())
        variables = task_vars or {}
        if not self.sees_facts:
            variables = without_facts.of_task(variables)
        try:
            self._read_results(arguments, variables)
            found = self.act(arguments, variables)
        except StateError as exc:
            if not ending.add_failure("", fix_options.added(str(exc))) and isinstance(exc.fix, Fix):
                say(str(exc), C.COLOR_ERROR)
            return {**result, "failed": True, "msg": printable_lines(str(exc))}
        except RefusedError as exc:
            msg = fix_paths.in_text(exc.msg)
            if ending.add_failure(fix_options.added(str(exc)), fix_options.added(msg)):
                # The list of errors is now queued for after Ansible's recap, so it appears below this task's message.
                msg = msg.replace(", listed above.", ", listed below.")
            else:
                _say_refusal(exc)
            return {**result, **exc.values, "failed": True, "msg": printable_lines(msg)}
        return {**result, "changed": False, **found}

    def _read_results(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> None:
        """Replace the names of registered variables in `arguments` with their results. Raises RefusedError."""
        ways = ((self.results, registered.result), (self.results_of_hosts, registered.of_hosts))
        mistakes = []
        for names, way in ways:
            for name in names:
                try:
                    if arguments[name] is not None:
                        arguments[name] = way(arguments[name], task_vars)
                except registered.RegisteredError as exc:
                    mistakes.append(f"{name} {exc}")
        if mistakes:
            raise RefusedError("", f"{self._task.action}: {'; '.join(mistakes)}.")

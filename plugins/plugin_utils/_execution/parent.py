# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Pass this run's options, environment, passwords and import variables on to a child run."""

from __future__ import annotations

import os
import sys
import tempfile
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ansible import constants as C
from ansible import context
from ansible.utils.vars import load_extra_vars

from .._progress import journal
from .._progress.command import GENERATED
from . import child, options, passwords, processes, streams, variables
from .supervisor import Command


def is_imported(playbook: str) -> bool:
    """Return whether this playbook of the collection was imported, rather than named on the command line."""
    path = Path(__file__).resolve().parents[3] / "playbooks" / f"{playbook.rpartition('.')[2]}.yml"
    return not any(
        each.removesuffix(".yml") == playbook or Path(each).resolve() == path
        for each in context.CLIARGS["args"]
    )


class Parent:
    """The current Ansible run, which starts other ansible-playbook processes (child runs) with its own options.

    In a lookup plugin, `task` is None, and no passwords or variables are passed on. In a callback, `typed` has the
    passwords, as passwords.typed() returns them in a task.
    """

    def __init__(
        self, loader: Any, task: Any = None, typed: Mapping[str, Any] | None = None
    ) -> None:
        self._loader, self._task, self._typed = loader, task, typed
        self.variables = variables.of_import(task) if task else {}
        self.extra_vars = load_extra_vars(loader)

    def argv(self, playbook: str, without: Collection[str]) -> list[str]:
        """Return this run's command line without its playbooks and the options in `without`.

        `playbook` is the playbook that starts the child run.
        """
        dropped = {*without, "start_at_task"}
        if self._task:
            dropped.update(passwords.OPTIONS)
            # If --tags names a tag on this playbook's import, the user asked for the whole playbook, so do not filter
            # the child run by tags.
            if set(context.CLIARGS["tags"]) & {*self._task.tags, "tagged", "untagged"} - {"always"}:
                dropped.add("tags")
            if is_imported(playbook):
                dropped.add("skip_tags")
        found = options.of_command(sys.argv)
        # python -m ansible takes the name of the command first.
        first = ["playbook"] if Path(sys.argv[0]).name == "__main__.py" else []
        kept = [word for each in found if each.name not in dropped for word in each.words]
        return [sys.argv[0], *first, *kept]

    def run(self, argv: Sequence[str], playbook: str, environment: Mapping[str, str]) -> int:
        """Run `argv`, which contains `playbook`, and return its exit status. Raises child.StoppedError."""
        with self.command(argv, playbook, environment) as command:
            return child.run(command)

    @contextmanager
    def command(
        self, argv: Sequence[str], playbook: str, environment: Mapping[str, str]
    ) -> Iterator[Command]:
        """Yield the complete command of a child run. Its named pipes can be created until the context ends."""
        with tempfile.TemporaryDirectory(prefix=GENERATED, dir=processes.run_directory()) as name:
            directory = Path(name)
            secrets = (
                passwords.handed_over(self._loader, directory, self._typed)
                if self._task
                else Command((), {}, {})
            )
            words, pipes = [*argv, *secrets.argv], dict(secrets.pipes)
            if self.variables:
                path = directory / f"{Path(playbook).name.removesuffix('.yml').split('.')[-1]}.yml"
                manager = self._task.get_variable_manager()
                pipes[path] = variables.playbook(playbook, self.variables, manager)
                words[words.index(playbook)] = str(path)
            merged = {**_environment(), **environment, **secrets.environment}
            yield Command(words, merged, pipes)


def _environment() -> dict[str, str]:
    found = {**os.environ, "PYTHONUNBUFFERED": "1", journal.PARENT: str(journal.own())}
    if streams.in_runner():
        # Disable ansible-runner's callback in the child run. It would report the child's PLAY RECAP as the result of
        # the whole job.
        del found["ANSIBLE_STDOUT_CALLBACK"]
        if original := found.get("ORIGINAL_STDOUT_CALLBACK"):
            found["ANSIBLE_STDOUT_CALLBACK"] = original
    # Ansible finds collections and plugins next to the playbook. The child run has a different playbook, so add those
    # directories to its search paths.
    playbooks = [Path(each).absolute() for each in context.CLIARGS["args"] if Path(each).is_file()]
    for name, variable, configured in (
        ("collections", "ANSIBLE_COLLECTIONS_PATH", C.COLLECTIONS_PATHS),
        ("filter_plugins", "ANSIBLE_FILTER_PLUGINS", C.DEFAULT_FILTER_PLUGIN_PATH),
        ("lookup_plugins", "ANSIBLE_LOOKUP_PLUGINS", C.DEFAULT_LOOKUP_PLUGIN_PATH),
    ):
        if adjacent := [str(path) for each in playbooks if (path := each.parent / name).is_dir()]:
            found[variable] = os.pathsep.join([*adjacent, *configured])
    return found

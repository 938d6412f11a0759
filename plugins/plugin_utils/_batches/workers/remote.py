# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Let apply run Kubespray on remote machines (runners): collect the inputs, then start and supervise the batches."""

from __future__ import annotations

import select
import threading
import traceback
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from ansible.utils.display import Display

from ..._ansible import without_facts
from ..._ansible.refused import RefusedError
from ..._execution import child, passwords, processes, runs, streams
from ..._execution.options import of_command
from ..._execution.parent import Parent
from ..._files.state.store import StateError
from ..._kubespray import collection
from ..._kubespray.settings.values import Values
from ..._kubespray.settings.variables import KubesprayVariables
from ..._lifecycle.draining import waves
from ..._lifecycle.playbooks import OnRunners
from ..._text.outside import printable_lines
from ..transport import inherited
from . import options, package, rollout, variables
from .cluster import Cluster
from .shell import Shell

_ARGUMENTS = ("tags", "skip_tags", "diff", "verbosity")
_ENVIRONMENT = (
    "ANSIBLE_PIPELINING", "ANSIBLE_SSH_PIPELINING", "ANSIBLE_SSH_ARGS", "ANSIBLE_SSH_COMMON_ARGS",
    "ANSIBLE_SSH_EXTRA_ARGS", "ANSIBLE_REMOTE_PORT",
)  # fmt: skip


def of_task(
    parent: Parent, task: Any, loader: Any, task_vars: Mapping[str, Any], directory: Path
) -> Remote | None:
    """Return a Remote if the command line or the playbook import names runners, otherwise None.

    Runners that are set in the inventory apply only to run_batches.
    """
    values = Values(task_vars, loader)
    named = {**parent.variables, **parent.extra_vars}.get(options.RUNNERS)
    if not named or values.get(options.RUNNERS) in ("", []):
        return None
    return Remote(parent, task.get_variable_manager(), loader, options.read(values), directory)


class Remote:
    """Runs the workers' part of an apply step on remote machines. Implements _lifecycle.context.Runners."""

    def __init__(
        self, parent: Parent, manager: Any, loader: Any, given: options.Options, directory: Path
    ) -> None:
        self._parent, self._manager, self._loader = parent, manager, loader
        self._options, self._directory = given, directory
        self.groups: Mapping[str, Sequence[str]] = manager._inventory.get_groups_dict()

    def prepare(self, work: OnRunners) -> Callable[[], int] | None:
        """Return a function that does the work on remote runners, or None if it must run on the control node.

        This method and the returned function raise RefusedError.
        """
        try:
            if (root := collection.find()) is None:
                raise collection.KubesprayError(collection.not_installed())
            settings = KubesprayVariables(root, self._manager, self._loader, self._parent.variables)
            shell = Shell(passwords.typed())
            cluster = Cluster(shell, self.groups, settings.of_host, {*work.hosts}, work.drains)
            needed = variables.Variables(
                self._user_variables(), self._parent.extra_vars, variables.read_on_workers(root)
            )
            limits = self._limits(work) if work.drains else []
        except variables.UnsupportedError as exc:
            streams.say(f"This step runs on the control node, not on runners: {exc}.")
            return None
        except (collection.KubesprayError, OSError, ValueError) as exc:
            raise RefusedError("", str(exc)) from exc
        return partial(self._run, work, cluster, needed, limits)

    def _limits(self, work: OnRunners) -> list[int]:
        # Read `serial` only from extra variables and the import's vars. Ansible also ignores the inventory when it
        # evaluates that play keyword.
        given = {
            "serial": waves.DEFAULT_SERIAL,
            **self._parent.variables,
            **self._parent.extra_vars,
        }
        return waves.limits(Values(given, self._loader).get("serial"), len(work.hosts))

    def _user_variables(self) -> dict[str, Values]:
        written, parent = without_facts.as_written(self._manager), self._parent
        found = {}
        for host in self.groups["all"]:
            own = written.get_vars(host=written._inventory.get_host(host))
            found[host] = Values({**own, **parent.variables, **parent.extra_vars}, self._loader)
        return found

    def _run(
        self, work: OnRunners, cluster: Cluster, needed: variables.Variables, limits: list[int]
    ) -> int:
        cache = runs.fact_cache(self._directory).get("ANSIBLE_CACHE_PLUGIN_CONNECTION")
        facts = package.cached_facts(self.groups["all"], cache)
        typed = passwords.typed()
        try:
            given = inherited.given(
                self._loader, typed["connection"], typed["become"], _ENVIRONMENT
            )
        except OSError as exc:
            raise RefusedError("", f"Cannot read the SSH private key: {exc}.") from exc
        packed = package.Package(needed, self.groups, facts, given)
        kept = self._parent.argv("k8n.cluster.apply", without=())
        arguments = [
            word for each in of_command(kept) if each.name in _ARGUMENTS for word in each.words
        ]
        make = partial(
            rollout.Rollout,
            work,
            self._options,
            limits,
            arguments,
            cluster,
            packed,
            self._directory,
        )
        code = child.supervised(partial(_supervise, make))
        if code not in (0, rollout.FAILED):
            raise RefusedError(
                "",
                "The worker batches are unfinished, and cordoned nodes stay cordoned. Fix the error above, then run "
                "k8n.cluster.apply again: it resumes from the current state.",
                changed=True,
                rc=code,
            )
        return code


def _supervise(
    make: Callable[[Callable[[str], None]], rollout.Rollout], main: int, lifeline: int, output: int
) -> int:
    """Run the batches. This is the body of a separate process, which survives if apply is killed.

    It can then still revoke the batches' access to the hosts (fencing). The cluster lock is held until it exits.
    """
    Display().set_queue(None)
    descriptor = streams.STANDARD[1] if streams.is_direct() else output

    def say(text: str) -> None:
        if not running.stopped.is_set():
            streams.write(descriptor, f"{printable_lines(text)}\n".encode())

    def watch() -> None:
        while processes.is_alive(main) and not select.select([lifeline], [], [], 0.5)[0]:
            pass
        running.stopped.set()

    running = make(say)
    threading.Thread(target=watch, daemon=True).start()
    try:
        return running.run()
    except (OSError, StateError) as exc:
        say(f"Cannot run the batches: {exc}.")
    except Exception:
        # This process has no stderr, so any unexpected error would be lost.
        say(traceback.format_exc())
        raise
    return rollout.HALTED

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Allow one change at a time per cluster."""

from __future__ import annotations

import signal
from contextlib import suppress
from pathlib import Path
from typing import Any, ClassVar

from ansible.errors import AnsibleError
from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import streams
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.lock import (
    holder,
    lease,
    orphans,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.outside import printable, show
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import some

_COMMAND_SECONDS = 60


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_execution/lock."""

    _requires_connection = True
    only_refuses = True
    spec: ClassVar = {
        "state": {
            "type": "str",
            "required": True,
            "choices": ["claimed", "locked", "idle", "released"],
        },
        "required": {"type": "bool", "default": True},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if self._task.check_mode:
            return {"hosts": []}
        given = load_extra_vars(self._loader).get(holder.BREAK, "")
        broken = list(map(str, given)) if isinstance(given, list) else str(given).split(",")
        if arguments["state"] == "locked":
            is_new = not holder.shared() and lease.ALL not in broken
            hosts = holder.confirm(arguments["required"] and lease.ALL not in broken)
            return {"hosts": hosts, "resumes": is_new and bool(_interrupted(task_vars))}
        if arguments["state"] == "idle":
            self._wait(task_vars["inventory_hostname"], _interrupted(task_vars))
        elif arguments["state"] == "released":
            holder.release()
        else:
            name = str(self._task.delegate_to or task_vars["inventory_hostname"])
            directory = task_vars["hostvars"][name].get("k8n_lock_dir", "/tmp")
            if not isinstance(directory, str) or not directory.startswith("/"):
                raise RefusedError(
                    "", f"k8n_lock_dir of {name} is {show(directory)}; expected an absolute path."
                )
            holder.claim(name, lease.Host(self._execute, directory), broken)
        return {"hosts": []}

    def _wait(self, host: str, since: int) -> None:
        def named(running: dict[int, str]) -> str:
            return some(f"{name} (pid {pid})" for pid, name in running.items())

        def waiting(running: dict[int, str]) -> None:
            streams.say(
                f"{host} still runs {named(running)}. Waiting up to {orphans.WAIT_SECONDS} s."
            )

        # Ignore an unreachable host here, because the plays that follow report it.
        with suppress(lease.HostError):
            if running := orphans.wait(self._execute, since, waiting):
                raise RefusedError(
                    "",
                    f"{host} still runs {named(running)}, probably from the interrupted run. Wait for it or stop it, "
                    f"then run this command again. To proceed anyway, add: -e {holder.BREAK}={lease.ALL}",
                )

    def _execute(self, command: str) -> str:
        handler = signal.signal(signal.SIGALRM, _timed_out)
        task_timeout = signal.alarm(_COMMAND_SECONDS)
        try:
            result = self._low_level_execute_command(command, sudoable=False)
            # Close the SSH connection. A process that renews the lock is forked later, and two processes cannot share
            # one connection.
            self._connection.close()
        except (AnsibleError, OSError) as exc:
            raise lease.HostError(printable(" ".join(str(exc).split()))) from exc
        finally:
            signal.alarm(task_timeout)
            signal.signal(signal.SIGALRM, handler)
        if result["rc"]:
            raise lease.HostError(
                printable(result["stderr"].strip() or f"exit status {result['rc']}")
            )
        return str(result["stdout"])


def _interrupted(task_vars: dict[str, Any]) -> int:
    """Return when the oldest unfinished run of up, apply, maintain or restore started, or 0 if there is none."""
    for host in groups.hosts(task_vars["groups"])[:1]:
        # Ignore a damaged .k8n/operation.json here: up, apply, maintain and restore report it when they read it.
        with suppress(StateError):
            record = operation.read(Path(str(task_vars["hostvars"][host].get("inventory_dir"))))
            times = (
                each.resumes if each.state == operation.RUNNING else each.began
                for each in record.unfinished.values()
            )
            return min(filter(None, times), default=0)
    return 0


def _timed_out(_number: int, _frame: object) -> None:
    # Ansible's ssh plugin catches the exception below and retries the command, so schedule another alarm to interrupt
    # the retry too.
    signal.alarm(1)
    raise lease.HostError(f"no response within {_COMMAND_SECONDS} s")

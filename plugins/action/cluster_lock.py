# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Allow one change at a time per cluster."""

from __future__ import annotations

import signal
from typing import Any, ClassVar

from ansible.errors import AnsibleError
from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.lock import holder, lease
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.outside import printable, show

_COMMAND_SECONDS = 60


class ActionModule(ControllerAction):
    """Glue: the task's connection to plugin_utils/_execution/lock."""

    _requires_connection = True
    spec: ClassVar = {
        "state": {"type": "str", "required": True, "choices": ["claimed", "locked", "released"]},
        "required": {"type": "bool", "default": True},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if self._task.check_mode or holder.is_inherited():
            return {"hosts": []}
        given = load_extra_vars(self._loader).get(holder.BREAK, "")
        broken = list(map(str, given)) if isinstance(given, list) else str(given).split(",")
        if arguments["state"] == "locked":
            return {"hosts": holder.confirm(arguments["required"] and lease.ALL not in broken)}
        if arguments["state"] == "released":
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

    def _execute(self, command: str) -> str:
        handler = signal.signal(signal.SIGALRM, _timed_out)
        task_timeout = signal.alarm(_COMMAND_SECONDS)
        try:
            result = self._low_level_execute_command(command, sudoable=False)
            # The keeper is a fork, and cannot share a connection that lives in this process.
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


def _timed_out(_number: int, _frame: object) -> None:
    # ssh's retry loop catches the first one.
    signal.alarm(1)
    raise lease.HostError(f"no response within {_COMMAND_SECONDS} s")

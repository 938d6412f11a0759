# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the SSH login of a new cluster directory."""

from __future__ import annotations

import json
import tempfile
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import (
    login,
    up,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.child import StoppedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.parent import Parent
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.lines import counted

_SILENT = ("sh", "-c", 'exec "$@" > /dev/null 2>&1', "sh")


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_cluster_dir/login."""

    spec: ClassVar = {"path": {"type": "path", "required": True}}

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        directory = Path(arguments["path"]).absolute()
        if self._task.check_mode or not login.is_due(directory):
            return {"checked": False}
        answers = self._answers(directory)
        if refusal := login.refusal(answers):
            raise RefusedError(refusal, "Fix SSH, then rerun up.")
        if not answers or not all(each.ran for each in answers):
            say("WARNING: The SSH login was not checked.")
            return {"checked": False}
        say(f"The SSH login works on {counted(len(answers))}.")
        return {"checked": True}

    def _answers(self, directory: Path) -> list[login.Answer]:
        parent = Parent(self._loader, self._task)
        options = parent.argv(up.PLAYBOOK, without=("inventory", "step"))
        command = up.command(options, (), directory, become=True, extra={})
        argv = [
            login.PLAYBOOK if word == str(directory / up.SITE) else word for word in command.argv
        ]
        with tempfile.TemporaryDirectory() as scratch:
            result = Path(scratch) / "answers.json"
            extra = {"_k8n_answers": str(result), "ansible_become": False}
            try:
                parent.run(
                    [*_SILENT, *argv, "-e", json.dumps(extra)],
                    login.PLAYBOOK,
                    {**command.environment, "ANSIBLE_STDOUT_CALLBACK": "minimal"},
                )
            except StoppedError as exc:
                raise RefusedError("", "Interrupted. No host was changed.") from exc
            return login.read(result)

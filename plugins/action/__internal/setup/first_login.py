# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the SSH login of a new cluster directory, and record the DNS servers and the kube-proxy mode."""

from __future__ import annotations

import json
import tempfile
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import (
    login,
    proxy_mode,
    record,
    up,
    upstream_dns,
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

    spec: ClassVar = {
        "path": {"type": "path", "required": True},
        "kubespray": {"type": "str", "default": ""},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        directory = Path(arguments["path"]).absolute()
        if self._task.check_mode or not login.is_due(directory):
            return {"checked": False}
        answers = self._answers(directory)
        if refusal := login.refusal(answers):
            raise RefusedError(refusal, "Fix SSH, then rerun up.")
        if not answers or not all(each.ran for each in answers):
            say(
                "WARNING: The SSH login and the hosts were not checked. Set upstream_dns_servers and "
                "kube_proxy_mode in group_vars."
            )
            return {"checked": False}
        say(f"The SSH login works on {counted(len(answers))}.")
        kubespray = arguments["kubespray"] or record.read(directory).kubespray
        changes = (
            self._record_dns(directory, answers),
            self._record_proxy_mode(directory, answers, kubespray),
        )
        return {"checked": True, "changed": any(changes)}

    def _answers(self, directory: Path) -> list[login.Answer]:
        parent = Parent(self._loader, self._task)
        options = parent.argv(up.PLAYBOOK, without=("inventory", "step"))
        command = up.command(options, (), directory, become=True, extra={})
        argv = [
            login.PLAYBOOK if word == str(directory / up.SITE) else word for word in command.argv
        ]
        with tempfile.TemporaryDirectory() as scratch:
            result = Path(scratch) / "answers.json"
            extra = {
                "_k8n_answers": str(result),
                "_k8n_variables": proxy_mode.VARIABLES,
                "ansible_become": False,
            }
            try:
                parent.run(
                    [*_SILENT, *argv, "-e", json.dumps(extra)],
                    login.PLAYBOOK,
                    {**command.environment, "ANSIBLE_STDOUT_CALLBACK": "minimal"},
                )
            except StoppedError as exc:
                raise RefusedError("", "Interrupted. No host was changed.") from exc
            return login.read(result)

    def _record_dns(self, directory: Path, answers: Sequence[login.Answer]) -> bool:
        path = directory / upstream_dns.FILE
        is_linked = _is_linked(directory, upstream_dns.FILE)
        if path.exists() or is_linked or any(each.keeps_dns for each in answers):
            return False
        servers = upstream_dns.shared([each.output for each in answers], answers[0].cluster_dns)
        if not servers:
            say(
                "WARNING: The hosts have no DNS server in common. Set upstream_dns_servers in group_vars to servers "
                "that all hosts reach; otherwise a restarted DNS pod may forward to itself."
            )
            return False
        self.update(path, upstream_dns.text(servers))
        say(f"The cluster's DNS will forward to {', '.join(servers)}; see {path}.")
        return True

    def _record_proxy_mode(
        self, directory: Path, answers: Sequence[login.Answer], kubespray: str
    ) -> bool:
        path = directory / proxy_mode.FILE
        if _is_linked(directory, proxy_mode.FILE) or any(each.has_kubelet for each in answers):
            return False
        # An unedited file is written again, because the settings or the hosts may have changed since a failed run.
        earlier = ""
        if path.exists():
            with suppress(OSError, ValueError):
                earlier = proxy_mode.generated(path.read_text(encoding="utf-8"))
            if not earlier:
                return False
        choice = proxy_mode.choose(answers, earlier, kubespray)
        if not choice.mode:
            path.unlink(missing_ok=True)
            say(f"up does not choose the kube-proxy mode, because {choice.reason}.")
            return bool(earlier)
        before = self.update(path, choice.text())
        say(f"kube-proxy will use {choice.mode} mode, because {choice.reason}; see {path}.")
        return before != choice.text()


def _is_linked(directory: Path, file: Path) -> bool:
    """Return whether the file is behind a symlink. Other clusters may share linked group_vars, so it is not written."""
    return (directory / file).resolve() != directory.resolve() / file

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Save the check results of one batch of hosts."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime, timezone
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible import registered
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches import answers
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import quorum
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.lines import counted


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_batches/answers."""

    spec: ClassVar = {
        "results": {"type": "dict", "required": True},
        "started": {"type": "str", "default": ""},
        "dest": {"type": "path", "required": True},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        found = {}
        for name, given in arguments["results"].items():
            try:
                found[name] = registered.of_hosts(given, task_vars)
            except registered.RegisteredError as exc:
                raise RefusedError("", f"{self._task.action}: {name} {exc}.") from exc
        hosts = {}
        for host in task_vars["ansible_play_hosts"]:
            results = {name: each.get(host) for name, each in found.items()}
            # Skip a host that failed before its checks ran. k8n.cluster.merge then reports that host as missing.
            if all(isinstance(each, Mapping) for each in results.values()):
                its = task_vars["hostvars"][host]
                address = quorum.address_of(Settled(its))
                hosts[host] = answers.HostEntry(address, results, answers.gathered(its))
        path = Path(arguments["dest"]) / answers.FILE
        if self._task.check_mode:
            say("\nBatch results are not saved in check mode.\n")
            return {"path": None}
        text = answers.text(arguments["started"], datetime.now(timezone.utc), hosts)
        # If the existing results file is damaged, adopt=True keeps a copy of it and writes a new one instead of
        # failing. k8n.cluster.merge tells the user to rerun such a batch, so the rerun must succeed.
        answers.STATE.write(path.parent, text, adopt=True)
        say(
            f"\nThe results of {counted(len(hosts))} are in {path}; k8n.cluster.merge evaluates them.\n"
        )
        return {"path": str(path)}

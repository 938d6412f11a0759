# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read the saved results of all batches."""

from __future__ import annotations

import shlex
from datetime import datetime, timezone
from pathlib import Path
from typing import Any, ClassVar

from ansible import constants as C
from ansible import context
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches import answers, batches
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    bulleted,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups as _groups
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import quorum
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import MistakesError


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_batches/batches."""

    spec: ClassVar = {"src": {"type": "path", "required": True}}

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if context.CLIARGS.get("subset"):
            raise RefusedError("", "A merge covers all batches. Remove --limit.")
        hostvars = task_vars["hostvars"]
        hosts = {
            host: quorum.address_of(Settled(hostvars[host]))
            for host in _groups.hosts(task_vars["groups"])
        }
        folder = Path(arguments["src"]).absolute()
        # With the in-memory fact cache, the facts that the batches gathered are gone. Skip the comparison of facts,
        # because a more helpful error for that case is raised below.
        memory = C.CACHE_PLUGIN == "memory"
        gathered = None if memory else lambda host: answers.gathered(hostvars[host])
        try:
            found = batches.read(folder, hosts, datetime.now(timezone.utc), gathered)
        except MistakesError as exc:
            raise RefusedError(str(exc), "There is nothing to merge; see the error above.") from exc
        environment = batches.shared_facts(found.playbook, folder)
        if environment and memory:
            raise RefusedError(
                "",
                "No persistent fact cache is set, so this run cannot read the facts that the batches gathered. "
                f"Prefix the command with: {shlex.join(batches.assigned(environment))}",
            )
        if said := [*found.missing, *found.old]:
            say(bulleted(said), C.COLOR_WARN)
        values = found._asdict()
        return {**values.pop("results"), **values}

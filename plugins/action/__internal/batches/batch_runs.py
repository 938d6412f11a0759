# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Dispatch the batches that have no report yet to runner machines."""

from __future__ import annotations

from pathlib import Path
from typing import Any, ClassVar

from ansible import constants as C
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches import batches
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches.transport import (
    inherited,
    payload,
    runners,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import record
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    bulleted,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.lines import counted
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import MistakesError

_OWN = "k8n.cluster"


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_batches/transport/runners."""

    _supports_check_mode = False
    spec: ClassVar = {
        "src": {"type": "path", "required": True},
        "runners": {"type": "list", "elements": "str", "required": True},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        folder, here = Path(arguments["src"]).absolute(), Path.cwd()
        machines = arguments["runners"]
        mistakes = _mistakes(machines, here)
        shared = runners.shares_facts(C.CACHE_PLUGIN, C.CACHE_PLUGIN_CONNECTION or "", here)
        try:
            jobs = runners.jobs(folder, here, shared)
        except MistakesError as exc:
            mistakes += exc.mistakes
        if mistakes:
            raise RefusedError(bulleted(mistakes), "No batch has run; see the error above.")
        wanted = runners.without_report(folder, jobs)
        say(
            f"\nBATCHES: {len(wanted)} of {len(jobs)} to run, on {counted(len(machines), 'machine')}."
        )
        try:
            with payload.folder() as root:
                files = [word[1:] for job in wanted for word in job.options if word.startswith("@")]
                code = filter(None, map(collection.find, (_OWN, collection.COLLECTION)))
                given = self._given(any(batches.needs_facts(job.playbook) for job in wanted))
                payload.write(root, here, folder, files, code, given)
                sender = runners.Sender(folder, root)
                left = runners.share(wanted, machines, sender.run, sender.doing, say)
        except OSError as exc:
            raise RefusedError("", f"The batches cannot be sent: {exc}.") from exc
        said = [
            f"Batch {job.number} has not run, because no runner machine is available."
            if job in left
            else f"Batch {job.number} has no report; Ansible's output is in {folder / str(job.number) / 'stdout'}."
            for job in wanted
            if not runners.report(folder, job).exists()
        ]
        if said:
            say(
                bulleted([*said, "Run the same command again to run the missing batches."]),
                C.COLOR_WARN,
            )
        return {"changed": True, "without_report": len(said)}

    def _given(self, with_cache: bool) -> payload.Given:
        # The runner machines receive ansible.cfg, including its fact cache settings. Only the cache settings in
        # ANSIBLE_CACHE_* environment variables must be forwarded separately.
        prefixes = ("ANSIBLE_CACHE_",) if with_cache else ()
        play = self._play_context
        return inherited.given(self._loader, play.password, play.become_pass, prefixes)


def _mistakes(machines: list[str], here: Path) -> list[str]:
    found = runners.mistakes(machines)
    if not ((here / record.FILE).is_file() and (here / payload.CONFIG).is_file()):
        found.append(
            f"{here} is not a cluster directory, and the runner machines need one. Change to your cluster "
            "directory, or create one with k8n.cluster.init."
        )
    return found

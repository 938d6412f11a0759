# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Split the inventory's hosts into batches that run separately."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any, ClassVar

from ansible import constants as C
from ansible import context
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible import machine, settings
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches import batches as _files
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups as _groups
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import quorum, roles
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import split as batches
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.playbooks import before_batches
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.lines import counted

# The characters allowed in the path of the batch directory, which is passed in --limit and -e. Ansible splits --limit
# at spaces, commas, colons and brackets, and -e values at braces and dollar signs.
_PATH = re.compile(r"[\w./@%+~-]+")


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_inventory/split."""

    spec: ClassVar = {
        "size": {"type": "int"},
        "playbook": {"type": "str", "default": _files.PREFLIGHT},
        "dest": {"type": "path"},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        hostvars = task_vars["hostvars"]
        groups = roles.groups(task_vars["groups"], hostvars)
        hosts = _groups.hosts(groups)
        folder = arguments["dest"] and Path(arguments["dest"]).absolute()
        wanted = batches.size_by_cpu(len(hosts)) if arguments["size"] is None else arguments["size"]
        _refuse_mistakes(wanted, folder)
        heads = {*groups.get(roles.CONTROL_PLANE, ()), *groups.get(roles.ETCD, ())}
        zones = {host: quorum.zone_of(hostvars[host]) for host in hosts}
        forks = context.CLIARGS.get("forks") or C.DEFAULT_FORKS
        size = settings.hosts_of_a_run(wanted, machine.available_mb(), forks)
        playbook = arguments["playbook"]
        found = batches.plan(hosts, heads, zones, size, playbook not in _files.MERGED)
        lines = [
            f"BATCHES: {len(found)} for {counted(len(hosts))}, at most {size} in each.",
            *(
                ["The batch size is limited by the control node's free memory."]
                if size < wanted
                else []
            ),
            "",
            *batches.lines(found, heads, zones),
            "",
            self._write(folder, found, playbook),
        ]
        say("\n".join(["", *lines, ""]))
        return {"batches": found}

    def _write(self, folder: Path | None, found: list[list[str]], playbook: str) -> str:
        """Write the batch files if a directory is given, and return the next step for the user."""
        if folder is None:
            return (
                "To save the batches as JSON and as a shell script, add: -e k8n_batches_dir=batches"
            )
        if self._play_context.check_mode:
            return "Nothing is written in check mode."
        # The batches need a shared fact cache. Set one up only if the user has not configured a persistent cache.
        memory = C.CACHE_PLUGIN == "memory"
        environment = _files.shared_facts(playbook, folder) if memory else {}
        inventories = context.CLIARGS["inventory"]
        try:
            _files.write(
                folder, found, playbook, inventories, environment, before_batches(playbook)
            )
        except OSError as exc:
            text = f"{exc.filename or folder}: {exc.strerror}. Set k8n_batches_dir to a writable directory."
            raise RefusedError("", f"The batches cannot be written: {text}") from exc
        return f"To run the batches: {folder / _files.SCRIPT}"


def _refuse_mistakes(size: int, folder: Path | None) -> None:
    mistakes = []
    if size < 1:
        mistakes.append(f"k8n_batch_size is {size}; it must be a number above 0.")
    if folder and not _PATH.fullmatch(str(folder)):
        mistakes.append(
            f"k8n_batches_dir is {str(folder)!r}; the path is passed to --limit, so it must use letters, digits "
            "and _ . / @ % + ~ - only. Choose another directory."
        )
    if mistakes:
        raise RefusedError("", " ".join(mistakes))

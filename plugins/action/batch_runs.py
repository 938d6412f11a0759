# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the batches that have no report yet on other machines."""

from __future__ import annotations

import importlib.util
import os
import sys
from pathlib import Path
from typing import Any, ClassVar

from ansible import constants as C
from ansible import context
from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import record
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    bulleted,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._report import batches, payload, runners
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.lines import counted
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import MistakesError

_OWN = "k8n.cluster"
# The options of the command line that say how hosts are reached, and the settings that say the same there.
_OPTIONS = {
    "become": "ANSIBLE_BECOME",
    "become_method": "ANSIBLE_BECOME_METHOD",
    "become_user": "ANSIBLE_BECOME_USER",
    "connection": "ANSIBLE_TRANSPORT",
    "forks": "ANSIBLE_FORKS",
    "remote_user": "ANSIBLE_REMOTE_USER",
    "ssh_common_args": "ANSIBLE_SSH_COMMON_ARGS",
    "ssh_extra_args": "ANSIBLE_SSH_EXTRA_ARGS",
    "timeout": "ANSIBLE_TIMEOUT",
}


class ActionModule(ControllerAction):
    """Glue: a folder of batches, and what this run was given, to plugin_utils/_report/runners."""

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
        options = context.CLIARGS
        key = options.get("private_key_file")
        settings = {
            # ansible-runner would switch it off.
            "ANSIBLE_HOST_KEY_CHECKING": C.config.get_config_value("HOST_KEY_CHECKING"),
            **{name: options.get(option) or None for option, name in _OPTIONS.items()},
        }
        if with_cache:
            # What ansible.cfg says of it goes with that file.
            settings |= {
                name: value
                for name, value in os.environ.items()
                if name.startswith("ANSIBLE_CACHE_")
            }
        secrets = {
            "ANSIBLE_CONNECTION_PASSWORD_FILE": self._play_context.password,
            "ANSIBLE_BECOME_PASSWORD_FILE": self._play_context.become_pass,
        }
        return payload.Given(
            load_extra_vars(self._loader),
            {name: str(value) for name, value in settings.items() if value is not None},
            {name: str(value) for name, value in secrets.items() if value},
            [(name, secret.bytes) for name, secret in self._loader._vault.secrets or ()],
            Path(key).expanduser().read_bytes() if key else None,
        )


def _mistakes(machines: list[str], here: Path) -> list[str]:
    found = []
    if not machines:
        found.append(
            "k8n_batch_runners is empty. List the runner machines, such as -e "
            "k8n_batch_runners=admin@10.9.0.1,admin@10.9.0.2."
        )
    for machine in machines:
        try:
            runners.command(machine)
        except ValueError as exc:
            found.append(
                f"k8n_batch_runners contains {machine!r}, which is not a valid command: {exc}."
            )
    if importlib.util.find_spec("ansible_runner") is None:
        found.append(
            Fix(
                "ansible-runner is not installed on the control node.",
                [on_control_node([sys.executable, "-m", "pip", "install", "ansible-runner"])],
            )
        )
    if not ((here / record.FILE).is_file() and (here / payload.CONFIG).is_file()):
        found.append(
            f"{here} is not a cluster directory, and the runner machines need one. Change to your cluster "
            "directory, or create one with k8n.cluster.init."
        )
    return found

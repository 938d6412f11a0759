# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reject up front any input that Kubespray would reject, or silently misread, much later in its run."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any, ClassVar

from ansible import constants as C
from ansible import context
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.release import __version__ as core_version
from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import targets
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit import waiver_variable
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node import (
    inventory,
    localhost,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import (
    selection,
    whose_cluster,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    bulleted,
    say,
    say_operation,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import entry
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import selection as selected
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection, needs
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.contract import check
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import validation
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.command import STEP
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.become import logs_in_as_root
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.lines import counted


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_kubespray/collection."""

    spec: ClassVar = {
        "read_only": {"type": "bool", "default": False},
        "converge": {"type": "bool", "default": False},
        "operation": {"type": "str", "default": "", "choices": ["", "deploy", "restore"]},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        say_operation(task_vars)
        # Collect all errors, so that one run reports them together.
        mistakes: list[str] = []
        found: dict[str, Any] = {}
        try:
            kubespray = needs.usable(collection.find(), core_version)
            found = {
                "kubespray_version": kubespray.version,
                "kubespray_path": str(kubespray.path),
                "ansible_core_window": kubespray.window,
            }
        except collection.KubesprayError as exc:
            mistakes.append(str(exc))
        else:
            operation = arguments["operation"]
            refusals = (
                # plan reports another release in its result, and audit may try one.
                None if arguments["read_only"] else _other_release(kubespray.path, task_vars),
                check.refusal(kubespray.path, operation) if operation else None,
            )
            mistakes += (
                Fix(f"{why} {fix.text}", fix.commands) for why, fix in filter(None, refusals)
            )
        waivers, invalid = waiver_variable.read(self._loader, self._templar, task_vars)
        mistakes += [*invalid, *waiver_variable.unknown(waivers)]
        if "k8n_playbook" in task_vars and "k8n_playbook" not in load_extra_vars(self._loader):
            mistakes.append(
                "k8n_playbook works only as an extra variable (-e k8n_playbook=...), since Ansible chooses the "
                "playbook before it reads the inventory. Remove it from the inventory, group_vars and the vars "
                "of import_playbook."
            )
        if (local := localhost.problem(task_vars["groups"])) is not None:
            mistakes.append(f"{local['message']} {local['fix']}")
        mistakes += whose_cluster.mistakes()
        mistakes += targets.mistakes(
            self._task, task_vars, all_hosts=True, read_only=arguments["read_only"]
        )
        cluster = groups.hosts(task_vars["groups"])
        of_inventory = inventory.mistakes(task_vars["groups"])
        mistakes += of_inventory + validation.mistakes(self, task_vars)
        if not of_inventory and not set(cluster) & set(task_vars["ansible_play_hosts_all"]):
            mistakes.append(
                f"--limit {context.CLIARGS.get('subset')} matches no host of the cluster. Include at least one, "
                "or remove --limit."
            )
        if arguments["converge"] and selected.is_partial(self._task):
            partial = (
                "--tags selects only a part of this playbook, but the cluster is changed by a whole plan. Remove "
                f"--tags, or run those tasks without a plan and a rollback: -e {entry.UNPROTECTED}=true"
            )
            # In the user's playbook, the tags may be meant for other plays.
            if selected.is_users_playbook():
                self._display.warning(f"The cluster was not compared or changed. {partial}")
            else:
                mistakes.append(partial)
        unprivileged = self._without_become(cluster, task_vars, arguments["converge"])
        if unprivileged:
            mistakes.append(
                f"Kubespray requires root, but become is disabled for {_some(unprivileged)}. "
                f"Run the same command with -b, or set ansible_become: true in the inventory."
            )
        if mistakes:
            raise RefusedError(
                bulleted(mistakes),
                f"Kubespray cannot start; {counted(len(mistakes), 'error')} to fix, listed above.",
                **found,
            )
        if STEP not in os.environ:
            _announce(found)
        return found

    def _without_become(
        self, hosts: list[str], task_vars: dict[str, Any], is_added: bool
    ) -> list[str]:
        """Return the cluster hosts on which Kubespray's tasks would not run as root."""
        on_command_line = (
            is_added or context.CLIARGS.get("become") or C.config.get_config_value("DEFAULT_BECOME")
        )
        unprivileged = []
        for host in hosts:
            variables = task_vars["hostvars"][host]
            become = variables.get("ansible_become", on_command_line)
            if not boolean(become, strict=False) and not logs_in_as_root(
                variables, context.CLIARGS.get("remote_user"), os.geteuid()
            ):
                unprivileged.append(host)
        return unprivileged


def _other_release(root: Path, task_vars: dict[str, Any]) -> tuple[str, Fix] | None:
    """Return a refusal if the cluster directory selects another Kubespray. Raises StateError."""
    hosts = groups.hosts(task_vars["groups"])
    directory = task_vars["hostvars"][hosts[0]].get("inventory_dir") if hosts else None
    # A step's operation has checked this, and finishes with its release even if a git pull changes the file.
    if not directory or STEP in os.environ:
        return None
    return selection.refusal(Path(str(directory)), root)


def _some(hosts: list[str]) -> str:
    """Join the first three host names, and count the rest."""
    return ", ".join(hosts[:3]) + (f" and {len(hosts) - 3} more hosts" if len(hosts) > 3 else "")


def _announce(result: dict[str, Any]) -> None:
    """Print the Kubespray and ansible-core versions. The task's result has the same information."""
    say(
        f"Kubespray {result['kubespray_version']} in {result['kubespray_path']}\n"
        f"ansible-core {core_version} (Kubespray requires {result['ansible_core_window']})"
    )
    if untested := check.untested(result["kubespray_version"]):
        say(f"WARNING: {untested}", C.COLOR_WARN)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Determine the cluster directory and the Kubespray installation for k8n.cluster.up."""

from __future__ import annotations

from pathlib import Path
from typing import Any, ClassVar

from ansible import context
from ansible.release import __version__ as core_version
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible import terminal
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import (
    directory,
    nodes,
    selection,
    source,
    up,
    whose_cluster,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.mistakes import InitError
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    bulleted,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.parent import (
    Parent,
    is_imported,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection, needs
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import (
    plan,
    python_choice,
    release,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import validation
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import ending
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.command import masked
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.lines import counted

display = Display()


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_cluster_dir/up, and prompts for missing inputs."""

    spec: ClassVar = {
        "path": {"type": "str", "default": ""},
        "nodes": {"type": "raw"},
        "kubespray_version": {"type": "str", "default": ""},
        "python": {"type": "str", "default": ""},
        "download_python": {"type": "bool", "default": False},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if len(context.CLIARGS["args"]) == 1 and not is_imported(up.PLAYBOOK):
            ending.postpone()
        try:
            return self._decided(arguments)
        except terminal.StoppedError as exc:
            raise RefusedError("", "Interrupted at a prompt. Nothing was changed.") from exc

    def _decided(self, arguments: dict[str, Any]) -> dict[str, Any]:
        options = context.CLIARGS
        mistakes = validation.without_inventory(self._loader)
        # If the user's playbook imports k8n.cluster.up, do not reject its inventory: that playbook's other plays may
        # need one.
        inventories = [] if is_imported(up.PLAYBOOK) else whose_cluster.inventories()
        mistakes += up.mistakes(inventories, options.get("subset"))
        path = Path("/nonexistent")
        given = arguments["nodes"] or []
        try:
            path = directory.resolve(up.place(arguments["path"], Path.cwd()))
            if not given and not (path / nodes.FILE).is_file():
                given = self._nodes()
        except InitError as exc:
            mistakes += exc.mistakes
        version = arguments["kubespray_version"].strip()
        root = collection.find()
        installed = _version(root)
        needed = up.needs_controller(path, version, root, installed, _is_usable(root))
        python, python_mistakes = plan.requested_python(
            "" if needed is False else arguments["python"]
        )
        mistakes += python_mistakes
        if mistakes:
            raise RefusedError(
                bulleted(mistakes),
                f"Cannot create the cluster; {counted(len(mistakes), 'error')} to fix, listed above. "
                "Nothing was changed.",
            )
        if needed is None:
            needed = self._install(path, installed)
        agreed = arguments["download_python"]
        if needed and not version and (selected := selection.selected(path)):
            version = selected.version
        downloads = needed and self._downloads_python(path, version, python, agreed)
        command = up.command(
            Parent(self._loader).argv(up.PLAYBOOK, without=("inventory",)),
            (),
            path,
            become=bool(options.get("become")),
            extra={**self._task.get_play().vars, **load_extra_vars(self._loader)},
        )
        return {
            "path": str(path),
            "nodes": given,
            "controller": needed,
            "download_python": agreed or downloads,
            "new": not any((path / each).exists() for each in (source.CURRENT, deployed.FILE)),
            "command": masked(command.typed)[0],
        }

    def _downloads_python(self, path: Path, version: str, python: str, agreed: bool) -> bool:
        """Return whether a first installation will download a Python. Raises RefusedError if the user does not agree.

        The controller role checks this too, but for a new cluster it runs only after the SSH login.
        """
        # An existing installation may need no Python, and check mode does not prompt. The role handles both.
        if self._task.check_mode or (path / release.HOME / release.CURRENT).exists():
            return False
        kubespray = python_choice.expected(version)
        return kubespray is not None and not python_choice.choose(
            kubespray, python, path, agreed=agreed, display=display
        )

    def _nodes(self) -> str:
        question = "The addresses of the machines, such as 10.10.1.2-4 10.20.1.3:"
        answer = terminal.ask(display, question)
        if not answer:
            raise InitError(nodes.NOTHING_GIVEN)
        return answer

    def _install(self, path: Path, installed: str | None) -> bool:
        question = (
            f"{up.lacking(installed)} Install the default release and its dependencies into {path}?"
        )
        if not terminal.agreed(display, question, default=True):
            raise RefusedError("", up.no_kubespray(path, installed))
        return True


def _is_usable(root: Path | None) -> bool:
    """Return whether this Ansible can run the Kubespray in `root`, by the test that the deployment applies."""
    try:
        needs.usable(root, core_version)
    except collection.KubesprayError:
        return False
    return True


def _version(root: Path | None) -> str | None:
    """Return the version of the Kubespray in `root`, or None if unreadable. Another task reports that error."""
    try:
        return collection.read(root).version if root else None
    except collection.KubesprayError:
        return None

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Choose or download a Python interpreter that is compatible with a Kubespray release."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    display,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import (
    python_choice,
    python_download,
    pythons,
    release,
)


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_kubespray/collection and installation/pythons."""

    spec: ClassVar = {
        "path": {"type": "path", "required": True},
        "python": {"type": "path", "default": ""},
        "directory": {"type": "path"},
        "download": {"type": "bool", "default": False},
        "lock_file": {"type": "str", "default": ""},
        "wheelhouse": {"type": "str", "default": ""},
        "ansible_core": {"type": "str", "default": ""},
        "proxy": {"type": "str", "default": "", "no_log": True},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            kubespray = collection.read(Path(arguments["path"]))
            python, downloaded = self._python(kubespray, arguments)
        except collection.KubesprayError as exc:
            # The full error advises reinstalling Kubespray, which makes no sense for a copy that this run deletes.
            # exc.why has only the cause.
            raise RefusedError(
                f"{exc.why} Choose another kubespray_version, such as {collection.EXAMPLE}.",
                "This Kubespray version cannot be installed; see the error above.",
            ) from exc
        except pythons.PythonError as exc:
            raise RefusedError(str(exc), pythons.UNSUITABLE) from exc
        return {
            "changed": downloaded,
            "python": python.path,
            "python_version": python.text,
            "kubespray_version": kubespray.version,
            "ansible_core_window": kubespray.window,
            "requirements": release.core_requirements(kubespray, arguments["ansible_core"]),
        }

    def _python(
        self, kubespray: collection.Kubespray, arguments: dict[str, Any]
    ) -> tuple[pythons.Python, bool]:
        """Return the Python, and whether it was just downloaded. Raises PythonError and RefusedError."""
        asked_for, search_path = arguments["python"], os.environ.get("PATH", "")
        directory = Path(arguments["directory"]) if arguments["directory"] else None
        if directory is None or self._task.check_mode:
            return pythons.wanted(kubespray, asked_for, search_path, directory), False
        found = python_choice.choose(
            kubespray, asked_for, directory, agreed=arguments["download"], display=display
        )
        if found:
            return found, False
        sources = python_download.Sources(
            arguments["wheelhouse"], arguments["lock_file"], arguments["proxy"]
        )
        return python_download.install(kubespray, directory, sources), True

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Choose a Python interpreter that is compatible with a Kubespray release."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import pythons


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_kubespray/collection and installation/pythons."""

    spec: ClassVar = {
        "path": {"type": "path", "required": True},
        "python": {"type": "path", "default": ""},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            kubespray = collection.read(Path(arguments["path"]))
            python = pythons.wanted(kubespray, arguments["python"], os.environ.get("PATH", ""))
        except collection.KubesprayError as exc:
            # The full error advises reinstalling Kubespray, which makes no sense for a copy that this run deletes.
            # exc.why has only the cause.
            raise RefusedError(
                f"{exc.why} Choose another kubespray_version, such as {collection.TESTED_VERSION}.",
                "This Kubespray version cannot be installed; see the error above.",
            ) from exc
        except pythons.PythonError as exc:
            raise RefusedError(
                str(exc),
                "No installed Python is compatible with this Kubespray; see the error above.",
            ) from exc
        return {
            "python": python.path,
            "python_version": python.text,
            "kubespray_version": kubespray.version,
            "ansible_core_window": kubespray.window,
        }

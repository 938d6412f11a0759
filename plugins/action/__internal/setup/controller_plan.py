# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Work out what to install into a cluster directory."""

from __future__ import annotations

import os
import sys
from dataclasses import replace
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import pin, selection
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    bulleted,
    display,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import (
    directories,
    folders,
    lock,
    origin,
    python_choice,
    pythons,
    release,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import (
    plan as _plan,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import validation
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.lines import counted

_TEXT = {"type": "str", "default": ""}


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_kubespray/installation/plan."""

    spec: ClassVar = {
        "directory": {"type": "str", "required": True},
        **dict.fromkeys(("version", "source", "python", "lock_file", "wheelhouse"), _TEXT),
        "proxy": {**_TEXT, "no_log": True},
        "ara": {"type": "bool", "default": False},
        "download_python": {"type": "bool", "default": False},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if strange := validation.without_inventory(self._loader):
            raise RefusedError(bulleted(strange), "Nothing was changed; see the error above.")
        agreed = arguments.pop("download_python")
        try:
            plan, version = _planned(arguments)
        except _plan.PlanError as exc:
            raise RefusedError(
                str(exc),
                f"Nothing was changed; {counted(len(exc.mistakes), 'error')} to fix, listed above.",
            ) from exc
        except OSError as exc:
            raise RefusedError("", f"{exc.filename}: {exc.strerror}.") from exc
        except origin.OriginError as exc:
            raise RefusedError(str(exc), "Nothing was changed; see the error above.") from exc
        downloads = self._downloads_python(plan, version, agreed)
        home = plan.directory / release.HOME
        if home.is_dir() and not self._task.check_mode:
            try:
                lock.take(home, folders.run(os.getppid()))
            except lock.LockedError as exc:
                raise RefusedError("", str(exc)) from exc
            except OSError as exc:
                raise RefusedError("", f"{exc.filename or home}: {exc.strerror}.") from exc
        say(plan.text())
        if downloads:
            asks = f", after a prompt or with -e {python_choice.OPTION}=true"
            say(
                f"No installed Python is suitable; one will be downloaded into {plan.directory / pythons.HOME}"
                + (asks if self._task.check_mode and not agreed else "")
            )
        return {
            **plan.facts(),
            "download_python": agreed or downloads,
            "changed": plan.changes and self._task.check_mode,
            **({"diff": plan.diff()} if plan.changes else {}),
        }

    def _downloads_python(self, plan: _plan.Plan, version: str, agreed: bool) -> bool:
        """Return whether the installation will download a Python. Raises RefusedError if the user does not agree."""
        kubespray = None if plan.ready else python_choice.expected(version)
        return kubespray is not None and not python_choice.choose(
            kubespray,
            plan.python,
            plan.directory,
            agreed=agreed or self._task.check_mode,
            display=display,
        )


def _planned(arguments: dict[str, Any]) -> tuple[_plan.Plan, str]:
    """Return the plan and its kubespray_version. The cluster directory supplies the options that are not given."""
    given = _plan.Wanted(**arguments)
    cluster = Path(os.path.abspath(os.path.expanduser(given.directory)))
    # Do not read an unusable directory, which another user may own. The plan reports it.
    asked = pin.Pin(given.version, given.source)
    if not directories.mistakes(given.directory):
        asked = selection.request(cluster, given.version, given.source)
    wanted = replace(
        given, version=asked.version, source=asked.source, ansible_core=asked.ansible_core
    )
    if asked.release and not given.version:
        say(f"The cluster directory selects Kubespray {asked.release}; see {pin.FILE}.")
    plan = _plan.make(wanted, Path(sys.prefix))
    selection.check_directory(cluster, asked, plan.origin)
    return plan, wanted.version

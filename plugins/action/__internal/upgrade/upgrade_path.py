# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Show the Kubespray releases that an upgrade passes through, and how each affects the inventory."""

from __future__ import annotations

import os
import tempfile
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node import inventory
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    bulleted,
    columns,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.contract import check
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import origin
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.variables import (
    given,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import validation
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.upgrades import (
    itinerary,
    releases,
    route,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.lines import counted
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import MistakesError

_TEXT = {"type": "str", "default": ""}


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_lifecycle."""

    spec: ClassVar = {
        **dict.fromkeys(("made_by", "version", "source"), _TEXT),
        "proxy": {**_TEXT, "no_log": True},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view = RunView(self, task_vars)
        groups, folder = view.groups, view.directory or Path()
        mistakes = validation.mistakes(self, task_vars)
        mistakes += inventory.mistakes(groups)
        try:
            way = route.find(folder, **arguments)
        except MistakesError as exc:
            mistakes += exc.mistakes
        if mistakes:
            raise RefusedError(
                bulleted(mistakes),
                f"Cannot compute the upgrade path; {counted(len(mistakes), 'error')} to fix, listed above.",
            )
        made_by, *others = way.tags
        if not others:
            say(f"\nUPGRADE PATH: none. This cluster was deployed with Kubespray {made_by}.\n")
            if untested := check.untested(collection.number_of(made_by)):
                say(f"{untested}\n")
            return {"releases": []}
        with tempfile.TemporaryDirectory(prefix="k8n-kubespray-") as scratch:
            try:
                stops = [
                    _release(view, way.source, tag, Path(scratch) / tag, arguments["proxy"])
                    for tag in way.tags
                ]
            except (collection.KubesprayError, origin.OriginError, OSError) as exc:
                # The full error advises reinstalling Kubespray, which makes no sense for this temporary copy. exc.why
                # has only the cause.
                said = exc.why if isinstance(exc, collection.KubesprayError) else str(exc)
                raise RefusedError(
                    said, "A Kubespray release cannot be read; see the error above."
                ) from exc
        settings = given(self._task.get_variable_manager(), groups)
        steps = list(itinerary.steps(stops, way.kubernetes, settings, folder))
        pins = releases.pins(stops[0], settings, folder)
        lines = itinerary.lines(steps, pins, way.source, folder, columns())
        say("\n".join(["", *lines, ""]))
        return {"releases": others}


def _release(view: RunView, source: str, tag: str, folder: Path, proxy: str) -> releases.Release:
    origin.fetch(source, tag, folder, proxy)
    values = view.variables_of(folder).of_host(view.control_plane[0])
    return releases.read(tag, folder, values, os.environ.get("PATH", ""))

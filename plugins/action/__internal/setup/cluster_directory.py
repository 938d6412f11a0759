# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Create a cluster directory, or update its generated files while keeping those that the user maintains."""

from __future__ import annotations

import os
import time
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import (
    ara,
    directory,
    make,
    nodes,
    pin,
    plan,
    report,
    source,
    write,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.mistakes import InitError
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    columns,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.lines import counted


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_cluster_dir/make."""

    spec: ClassVar = {
        "path": {"type": "str", "required": True},
        "files": {"type": "dict", "required": True},
        "inventory_before": {"type": "str"},
        "kubespray": {"type": "path"},
        "release": {"type": "dict", "default": {"release": ""}},
        "fetch": {"type": "bool", "default": False},
        "known_hosts": {"type": "str", "required": True},
        "folders": {"type": "list", "elements": "str", "default": []},
        "overwrite": {"type": "list", "elements": "str", "default": []},
        "hosts": {"type": "int", "required": True},
        "unknown_hosts": {"type": "list", "elements": "str", "default": []},
        "again": {"type": "dict", "default": {}},
        "goes_on": {"type": "bool", "default": False},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        check = bool(self._task.check_mode)
        try:
            path = directory.resolve(arguments["path"])
            checkout = Path(arguments["kubespray"]) if arguments["kubespray"] else None
            chosen = source.Source(pin.Pin(**arguments["release"]), checkout, arguments["fetch"])
            with source.opened(chosen) as kubespray, write.locked():
                if arguments["inventory_before"] not in (
                    None,
                    write.checksum_of(path / nodes.FILE),
                ):
                    raise InitError(
                        f"Another run has just written {path / nodes.FILE}. Check it, then run this command again."
                    )
                made = make.prepare(
                    path,
                    kubespray.path,
                    {name: str(text).encode() for name, text in arguments["files"].items()},
                    arguments["known_hosts"].encode(),
                    arguments["overwrite"],
                    release=kubespray.release,
                )
                backups = []
                if not check:
                    stamp = time.strftime("%Y-%m-%d@%H:%M:%S")
                    backups = write.apply(path, arguments["folders"], made.steps, made.more, stamp)
        except InitError as exc:
            raise RefusedError(
                str(exc),
                f"{counted(len(exc.mistakes), 'error')} to fix, listed above. Nothing was written.",
            ) from exc
        texts = [
            report.files(path, made.steps, made.record.kubespray, check),
            report.variables(made.record.removed, made.uses, made.encrypted, made.fresh, columns()),
        ]
        if not check and not arguments["goes_on"]:
            texts.append(
                report.closing(
                    path,
                    arguments["hosts"],
                    arguments["unknown_hosts"],
                    arguments["again"],
                    ara.FOLDER in arguments["folders"],
                    os.environ.get("ANSIBLE_CONFIG"),
                )
            )
        diffs = []
        if self._task.diff:
            # For files that are kept unchanged, print here how they differ from the generated content. Ansible itself
            # prints the diffs of the files that are written.
            texts[1:1] = [report.difference(step) for step in made.steps if step.kind == plan.KEEP]
            diffs = [
                {
                    "before_header": step.path,
                    "after_header": step.path,
                    "before": (step.before or b"").decode("utf-8", "replace"),
                    "after": (step.after or b"").decode("utf-8", "replace"),
                }
                for step in made.steps
                if step.writes
            ]
        say("\n" + "\n\n".join(text for text in texts if text) + "\n")
        return {
            "changed": made.changed,
            "path": str(path),
            "kubespray_version": made.record.kubespray,
            "files": {step.path: step.kind for step in made.steps},
            "backups": backups,
            "removed_variables": [
                {
                    "name": name,
                    "guesses": list(removed["guesses"]),
                    "gone_in": removed["gone_in"],
                    "set_in": [f"{use.file}:{use.line}" for use in made.uses if use.name == name],
                }
                for name, removed in made.record.removed.items()
            ],
            **({"diff": diffs} if self._task.diff else {}),
        }

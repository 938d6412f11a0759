# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Detect drift of each host from its recorded settings, and update the record."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import drift, objects
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Judged, Unknown
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_checks/deployed/drift."""

    spec: ClassVar = {
        "probes": {"type": "raw", "required": True},
        "installed": {"type": "bool", "default": False},
        "adopt": {"type": "bool", "default": False},
        "reinstalled": {"type": "list", "elements": "str", "default": []},
        "checked": {"type": "raw", "default": {}},
    }
    results = ("checked",)
    results_of_hosts = ("probes",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view = RunView(self, task_vars)
        hosts, folder = view.hosts, view.directory
        now = drift.said(arguments["probes"])
        new = arguments["installed"] or arguments["adopt"]
        try:
            recorded = drift.STATE.read(folder, arguments["adopt"]) if folder else None
            record = deployed.STATE.read(folder, arguments["adopt"]) if folder else None
        except StateError as exc:
            if new:
                raise
            # Report the drift check as unknown instead of failing, so that verify still prints its report. The
            # deployed_check task reports the unreadable state file as a blocking error.
            return _result({host: [Unknown(drift.HOST_CHECKS[0].id, exc.message)] for host in now})
        before = drift.finished(recorded or {}, record)
        # After a Kubespray run, an adopt or a host's reinstallation, the current settings become the new baseline.
        renewed = {host: now[host] for host in now if new or host in arguments["reinstalled"]}
        baseline = {**before, **renewed}
        known = {**now, **baseline}
        changed = False
        # Write state only in a cluster directory, or when adopting a cluster.
        if folder and (arguments["adopt"] or (folder / drift.FILE).parent.is_dir()):
            kept = {host: known[host] for host in hosts if host in known}
            text = drift.STATE.dumps({"hosts": {**kept, **_objects(recorded or {}, arguments)}})
            stored = drift.STATE.write(folder, text, self._task.check_mode, arguments["adopt"])
            changed = stored != text
        is_applying = False
        # Ignore a damaged .k8n/operation.json here, because k8n.cluster.plan reports it.
        with suppress(StateError):
            is_applying = bool(folder and operation.read(folder).started)
        found = {
            host: list(drift.judge(baseline.get(host), now[host], is_applying)) for host in now
        }
        return {"changed": changed, **_result(found)}


def _objects(
    recorded: Mapping[str, drift.Settings], arguments: Mapping[str, Any]
) -> dict[str, drift.Settings]:
    """Return the entry with the API objects. A missing one stays in it until it is restored, or adopt accepts that."""
    found, before = arguments["checked"].get("objects"), objects.recorded(recorded)
    if found and (before is None or arguments["installed"] or arguments["adopt"]):
        return objects.to_record(found["present"], {} if arguments["adopt"] else found["missing"])
    return {} if before is None else objects.to_record({}, before)


def _result(found: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "hosts": {
            host: Judged().add(drift.HOST_CHECKS, said).as_dict() for host, said in found.items()
        },
        "cluster": Judged().as_dict(),
    }

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The steps of the module change_agent. Each takes a request and returns JSON values."""

from __future__ import annotations

from typing import Any, Callable, Mapping

from .._cluster.ask import AskError
from .._cluster.observation import Host
from .._commands import CommandTimeoutError
from . import components, difference, exits, objects, pacing, sysctls
from .store import Store

Request = Mapping[str, Any]
_STABLE_TIMEOUT = 180.0


def _save(host: Host, store: Store, request: Request) -> dict[str, Any]:
    active = [name for name, each in exits.units().items() if each.get("ActiveState") == "active"]
    # The exited container of a deleted pod does not count if its successor runs.
    running = exits.running_containers(host)
    failing = {each.name for each in exits.current(host, 0)} - running
    state = {"active": active, "failing": sorted(failing), "sysctls": sysctls.read()}
    store.save(request["patterns"], request["watched"], **state)
    if request["objects"] and not objects.api_error(host):
        objects.save(host, store, request["objects"])
    return {"has_objects": objects.is_saved(store)}


def _watch(host: Host, store: Store, request: Request) -> dict[str, Any]:
    saved = store.read()
    looping, seen = exits.watch(
        host, saved["since"], saved["failing"], request["seen"], request["seconds"]
    )
    return {"failures": [exits.described(each, saved["since"]) for each in looping], "seen": seen}


def _inspect(host: Host, store: Store, _request: Request) -> dict[str, Any]:
    saved = store.read()
    return {"failures": [*exits.evidence(host, saved["since"], saved["active"], saved["failing"])]}


def _stable(host: Host, store: Store, _request: Request) -> dict[str, Any]:
    # An upgrade saves nothing.
    saved = store.read() or {"active": ["kubelet"], "failing": []}
    components.wait_until_stable(host, saved["active"], saved["failing"], _STABLE_TIMEOUT)
    return {}


def _difference(host: Host, store: Store, _request: Request) -> dict[str, Any]:
    return {"files": [*difference.files(store), *difference.objects(objects.changes(host, store))]}


def _checkpoints(_host: Host, store: Store, request: Request) -> dict[str, Any]:
    components.reset_checkpoints(store, request["paths"])
    return {}


def _uncordon(host: Host, store: Store, request: Request) -> dict[str, Any]:
    objects.uncordon(host, store, request["nodes"])
    return {}


def _start_pacing(host: Host, store: Store, _request: Request) -> dict[str, Any]:
    objects.pace(host, store)
    return {}


def _end_pacing(host: Host, _store: Store, _request: Request) -> dict[str, Any]:
    pacing.end(host, waits=True)
    return {}


STEPS: dict[str, Callable[[Host, Store, Request], Mapping[str, Any]]] = {
    "save": _save,
    "watch": _watch,
    "inspect": _inspect,
    "stable": _stable,
    "difference": _difference,
    "checkpoints": _checkpoints,
    "uncordon": _uncordon,
    "start_pacing": _start_pacing,
    "end_pacing": _end_pacing,
    "restore_files": lambda host, store, _request: components.restore(host, store),
    "restore_objects": lambda host, store, request: objects.restore(host, store, request["nodes"]),
}


def run(host: Host, change: str, step: str, request: Request) -> dict[str, Any]:
    """Return the step's result under "found", or the reason for its failure under "error"."""
    store = Store(change)
    try:
        if step not in ("save", "stable") and store.read() is None:
            raise OSError(f"{store.directory} has no saved files")
        return {"found": STEPS[step](host, store, request), "error": None}
    except (AskError, CommandTimeoutError, OSError) as exc:
        return {"found": None, "error": str(exc)[:1000]}

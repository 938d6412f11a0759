# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Restore the files of this host, and restart the components that read them. Functions raise AskError and OSError."""

from __future__ import annotations

import os
import signal
import time
from contextlib import suppress
from pathlib import Path
from typing import Collection, Sequence

from .._cluster import activation
from .._cluster.ask import AskError, do
from .._cluster.observation import Host
from .._cluster.waiting import wait_until_ok
from .._host import processes
from . import exits, sysctls
from .store import Store

# Below /run, so that Kubespray's files stay as they are and a reboot removes it.
_DROP_IN = Path("/run/systemd/system/kubelet.service.d/k8n-checkpoints.conf")
_CHECKPOINTS, _RESTORED = "checkpoints.json", "restored.json"
# Kubespray's handlers restart these services. The key is a part of the paths that they read.
_OTHER_UNITS = {
    "/resolved.conf": "systemd-resolved",
    "/NetworkManager/": "NetworkManager",
    "/chrony": "chronyd",
    "/ntp": "ntpd",
}
_START_SECONDS = 90.0
_STABLE_SECONDS = 6.0


def restore(host: Host, store: Store) -> dict[str, list[str]]:
    """Return the restored files, the changed ones that have no copy, and the restarted components.

    A second call finishes an interrupted one.
    """
    saved = store.read()
    _stop_kubeadm(saved["since"])
    changed = store.changed()
    earlier = store.read(_RESTORED) or {"files": []}
    if not changed and "restarted" in earlier:
        return {**earlier, "not_restored": store.changed_without_copy()}
    files = sorted({*changed, *earlier["files"]})
    versions = (each for path in changed for each in (Path(path), store.original(path)))
    parameters = sorted({*sysctls.named_in(versions), *earlier.get("sysctls", ())})
    # Record them first: after an interruption the files look unchanged, but their components still need a restart.
    store.write(_RESTORED, {"files": files, "sysctls": parameters})
    for path in changed:
        if path.endswith(".timer") and path not in saved["files"]:
            do(["systemctl", "disable", "--now", os.path.basename(path)], AskError)
    store.restore([path for path in changed if os.path.lexists(path) or path in saved["files"]])
    parameters = sysctls.restore(saved["sysctls"], parameters)
    if checkpoints := store.read(_CHECKPOINTS):
        reset_checkpoints(store, checkpoints)
    do(["systemctl", "daemon-reload"], AskError)
    restarted = _restart(host, files, saved["active"], saved["failing"], bool(checkpoints))
    reset_checkpoints(store, ())
    result = {"files": [*files, *parameters], "restarted": restarted}
    store.write(_RESTORED, result)
    return {**result, "not_restored": store.changed_without_copy()}


def reset_checkpoints(store: Store, paths: Sequence[str]) -> None:
    """Have every start of the kubelet delete these checkpoint files, until this is called without any.

    A running kubelet would write them again with the old policy, and Kubespray decides when it restarts.
    """
    if paths:
        store.write(_CHECKPOINTS, paths)
        _DROP_IN.parent.mkdir(parents=True, exist_ok=True)
        _DROP_IN.write_text(f"[Service]\nExecStartPre=/bin/rm -f {' '.join(paths)}\n", "utf-8")
    elif _DROP_IN.exists():
        _DROP_IN.unlink()
    else:
        return
    do(["systemctl", "daemon-reload"], AskError)


def wait_until_stable(
    host: Host,
    active: Collection[str],
    ignored: Collection[str] = (),
    timeout: float = _START_SECONDS,
) -> None:
    """Return once the units in `active` and all static pods have been running for a few seconds."""
    last_down = time.monotonic()

    def problem() -> str | None:
        nonlocal last_down
        if down := [name for name in exits.not_running(host, active) if name not in ignored]:
            last_down = time.monotonic()
            return f"not running: {', '.join(down)}"
        return (
            None if time.monotonic() - last_down >= _STABLE_SECONDS else "a component keeps exiting"
        )

    wait_until_ok(problem, timeout, AskError)


def _stop_kubeadm(since: float) -> None:
    """kubeadm outlives a stopped run of Kubespray, and would replace the manifests again."""
    proc = Path("/proc")
    for pid, _line in processes.commands("kubeadm", proc):
        if (processes.seconds(pid, proc) or 0) <= time.time() - since:
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)


def _restart(
    host: Host, files: Sequence[str], active: Sequence[str], failing: Collection[str], kubelet: bool
) -> list[str]:
    down = [name for name in exits.not_running(host, active) if name not in failing]
    stale = {each.name for each in host.components() if each.changed}
    # A restart of the kubelet also clears the back-off of a static pod that has been exiting.
    if kubelet or {*down} - {*active} or any(path.endswith("/kubelet.conf") for path in files):
        stale.add("kubelet")
    units = [
        name
        for name in active
        if name in (*down, *stale)
        or any(os.path.basename(path) == name or f"/{name}/" in path for path in files)
    ]
    others = sorted({unit for part, unit in _OTHER_UNITS.items() for path in files if part in path})
    for name in others:
        # The name of the time service differs between distributions.
        with suppress(AskError):
            do(["systemctl", "try-restart", name], AskError)
    for name in units:
        do(["systemctl", "reset-failed", name], AskError)
        # etcd reports its start only once it has quorum, which may need the hosts that are restored next.
        wait = ["--no-block"] if name.startswith("etcd") else []
        do(["systemctl", "restart", *wait, name], AskError)
    pods = sorted({*down, *stale} - {*active})
    if files or units:
        # The check that follows the rollback reports a component that is still down.
        with suppress(AskError):
            wait_until_stable(host, active, failing)
            activation.restart_components(host, False)
    return [*units, *pods]

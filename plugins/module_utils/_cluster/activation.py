# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Finish a settings change after Kubespray has run: remove leftovers, and restart components.

The functions raise AskError if a command fails.
"""

from __future__ import annotations

import os
import shlex
from contextlib import suppress
from pathlib import Path
from typing import Mapping

from .._host import processes
from .._host.files import text
from . import components, ownership, restarts
from .ask import AskError, do, output
from .loaded import Component
from .observation import Host, is_rolling, sets_key
from .waiting import wait_until_ok

_WAIT_SECONDS = 300.0
_STABLE_SECONDS = 3
_ROLLOUT_SECONDS = 1800.0


def follow_up(host: Host, entry: Mapping[str, str], check_mode: bool) -> bool:
    """Run one cleanup action from the plan, such as deleting a file or an object that Kubespray left behind.

    Return True if it changed something, or would in check mode.
    """
    action, target = entry["action"], entry["target"]
    if action in ("file", "line"):
        return _edit(action, target, check_mode)
    if action == "rewrite":
        if not check_mode:
            wait_until_ok(lambda: _rewrite(host, target), _WAIT_SECONDS, AskError)
        return True
    if action == "rollout":
        if not check_mode:
            wait_for_rollout(host, target)
        return False
    argv = _command(host, action, target)
    if argv and not check_mode:
        do(argv, AskError)
        if action == "recreate":
            wait_until_ok(
                lambda: None if host.get(target) else f"{target} was not recreated",
                _WAIT_SECONDS,
                AskError,
            )
    return bool(argv)


def _command(host: Host, action: str, target: str) -> list[str]:
    if action == "unit":
        is_enabled = any(Path("/etc/systemd/system").glob(f"*.wants/{target}"))
        return ["systemctl", "disable", "--now", target] if is_enabled else []
    if action in ("label", "taint"):
        name, _equals, key = target.partition("=")
        node = host.get(f"Node/default/{name}") or {"metadata": {}, "spec": {}}
        taints = [f"{each['key']}:{each['effect']}" for each in node["spec"].get("taints") or ()]
        present = taints if action == "taint" else node["metadata"].get("labels", ())
        return host.kubectl(action, "node", name, f"{key}-") if key in present else []
    found = host.get(target)
    # Do not delete an object that is gone, or that another tool has taken over since the plan was made.
    if not found or ownership.has_other_owner(found):
        return []
    kind, namespace, name = target.split("/")
    return host.kubectl(
        "delete", "-n", namespace, "--ignore-not-found", "--cascade=foreground", "--", kind, name
    )


def _edit(action: str, target: str, check_mode: bool) -> bool:
    path, _equals, key = target.partition("=")
    content = text(path)
    if content is None:
        return False
    kept = "".join(line for line in content.splitlines(True) if not sets_key(line, key))
    if check_mode or (action == "line" and kept == content):
        return action == "file" or kept != content
    if action == "line":
        restarts.replace(Path(path).resolve(), kept)
    else:
        os.unlink(path)
        # Remove the registry's directory too. While it exists, even empty, containerd does not fall back to the mirror
        # configured in _default.
        if path.endswith("/hosts.toml"):
            with suppress(OSError):
                os.rmdir(os.path.dirname(path))
    return True


def _rewrite(host: Host, resource: str) -> str | None:
    """Re-encrypt all objects of a resource type. Return an error message, or None on success.

    An empty patch makes the API server store an object again if its encryption is outdated. kubectl replace would copy
    the data into last-applied-configuration, and the next kubectl apply would remove it.
    """
    try:
        if do(host.kubectl("get", "-A", "-o", "name", resource), AskError):
            commands = (
                host.kubectl("get", "-A", "-o", "json", resource),
                host.kubectl("patch", "--type=merge", "--patch={}", "-f", "-"),
            )
            output(
                ["sh", "-c", " | ".join(map(shlex.join, commands))],
                _ROLLOUT_SECONDS,
                "kubectl",
                AskError,
            )
    except AskError:
        # Do not include kubectl's error in the message, because it may quote a Secret.
        return f"kubectl could not rewrite all {resource}"
    return None


def wait_for_rollout(host: Host, target: str) -> None:
    """Wait for a rollout to finish. The timeout restarts whenever another pod is replaced."""

    def progress() -> object:
        found = host.get(target)
        if not found or not is_rolling(found):
            return None
        return [found["status"].get(key) for key in ("updatedNumberScheduled", "updatedReplicas")]

    def is_stuck() -> str | None:
        return f"the rollout of {target} makes no progress" if progress() == last else None

    while (last := progress()) is not None:
        wait_until_ok(is_stuck, _WAIT_SECONDS, AskError)


def restart_daemon_sets(host: Host, check_mode: bool) -> list[str]:
    """Restart the DaemonSets that run with an outdated ConfigMap, and return their names.

    Each restart follows the DaemonSet's own update strategy.
    """
    stale = [*host.stale_daemon_sets()]
    for name in () if check_mode else stale:
        do(host.kubectl("rollout", "restart", "-n", "kube-system", f"daemonset/{name}"), AskError)
        wait_for_rollout(host, f"DaemonSet.apps/kube-system/{name}")
    return stale


def restart_components(host: Host, check_mode: bool) -> list[str]:
    """Restart the components that run with outdated configuration files, and return their names."""
    stale = [each for each in host.components() if each.changed]
    for each in () if check_mode else stale:
        _restart(host, each)
    return [each.name for each in stale]


def _restart(host: Host, old: Component) -> None:
    """Restart a component and wait until the new process is healthy.

    For etcd and the container runtime, systemctl itself waits for readiness.
    """
    if old.sandbox:
        bin_dir = host.options["bin_dir"]
        wait_until_ok(
            lambda: _not_removed(f"{bin_dir}/crictl", old.sandbox), _WAIT_SECONDS, AskError
        )
    else:
        do(["systemctl", "daemon-reload"], AskError)
        do(["systemctl", "restart", old.name], AskError)
    wait_until_ok(lambda: _not_ready(host, old), _WAIT_SECONDS, AskError)


def _not_removed(crictl: str, sandbox: str) -> str | None:
    try:
        if do([crictl, "pods", "-q", "--id", sandbox], AskError):
            do([crictl, "rmp", "-f", sandbox], AskError)
    except AskError as exc:
        return str(exc)
    return None


def _not_ready(host: Host, old: Component) -> str | None:
    pids = [each.pid for each in host.components() if each.name == old.name and each.pid != old.pid]
    # A process that rejects its configuration also runs for a moment.
    if not pids or processes.seconds(pids[0], Path("/proc")) in range(_STABLE_SECONDS):
        return f"{old.name} is not running"
    if not old.name.startswith("kube-"):
        return None
    found = components.collect(host.api, 10.0)
    errors = (each["log"] or each["error"] for each in found["components"] or () if each["error"])
    return (
        next(errors, None)
        if found["readyz"] == "ok"
        else f"the API server is not ready: {found['readyz']}"
    )

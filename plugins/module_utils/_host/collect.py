# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run all host collectors in one process, within a time limit.

A collector is a function that takes the control node's request and returns plain values, with None for anything it
could not read. A collector that fails or hangs does not affect the others.
"""

from __future__ import annotations

import contextlib
import json
import os
import signal
import sys
import threading
import time
from typing import Any, Callable, Mapping, NamedTuple, TypedDict

from . import (
    api_endpoint,
    clock,
    cloud_init,
    cluster_dns,
    downloads,
    etcd_disk,
    firewall,
    identity,
    image_store,
    installed,
    kernel,
    kubeadm,
    names,
    network,
    node_name,
    package_module,
    packages,
    ports,
    prerequisites,
    remains,
    security,
    sshd,
    storage,
    sysctl,
    system,
)
from .container import container
from .failures import TIMEOUT, describe

# A fixed PATH, independent of the user's profile and of sudo.
_PATH = "/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin"
_MOST_REASON = 200


class Part(NamedTuple):
    """A collector function and its timeout.

    If `last` is true, it runs after the other collectors have finished, so that they do not skew its measurements.
    """

    collect: Callable[[Mapping[str, Any]], dict[str, Any]]
    # The default timeout allows for one slow command and its retry.
    seconds: float = 30.0
    last: bool = False


class Answer(TypedDict):
    """The result of collect().

    `root` is true if the collectors ran as root. `container` is the host's container type, or None. `found` has each
    collector's result, or None if it failed, in which case `failed` has the reason.
    """

    root: bool
    container: str | None
    found: dict[str, Any]
    failed: dict[str, str]


# All collectors. Each has the same name as the module in plugin_utils/_checks/host that evaluates its result.
PARTS: dict[str, Part] = {
    "api_endpoint": Part(api_endpoint.collect),
    "clock": Part(clock.collect),
    "cluster_dns": Part(cluster_dns.collect),
    "node_name": Part(node_name.collect),
    "cloud_init": Part(cloud_init.collect),
    "downloads": Part(downloads.collect),
    "etcd_disk": Part(etcd_disk.collect, seconds=15.0, last=True),
    "firewall": Part(firewall.collect),
    "identity": Part(identity.collect),
    "image_store": Part(image_store.collect),
    "installed": Part(installed.collect),
    "kernel": Part(kernel.collect),
    "kubeadm": Part(kubeadm.collect),
    "names": Part(names.collect),
    "network": Part(network.collect),
    "package_module": Part(package_module.collect),
    "packages": Part(packages.collect),
    "ports": Part(ports.collect),
    "prerequisites": Part(prerequisites.collect),
    "remains": Part(remains.collect),
    "security": Part(security.collect),
    "sshd": Part(sshd.collect),
    "storage": Part(storage.collect),
    "sysctl": Part(sysctl.collect),
    "system": Part(system.collect),
}


def longest(parts: Mapping[str, Part]) -> float:
    """Return the maximum duration of collect(), in seconds."""
    return sum(
        max((part.seconds for part in parts.values() if part.last is last), default=0.0)
        for last in (False, True)
    )


def collect(wants: Mapping[str, Any], parts: Mapping[str, Part]) -> Answer:
    """Run each collector in its own thread, except those named in wants["left_out"]."""
    left_out = wants.get("left_out", ())
    parts = {name: part for name, part in parts.items() if name not in left_out}
    found: dict[str, Any] = {}
    failed: dict[str, str] = {}
    for last in (False, True):
        now = {name: part for name, part in parts.items() if part.last is last}
        started = time.monotonic()
        threads = {name: _Thread(part, wants) for name, part in now.items()}
        for name, thread in threads.items():
            thread.join(max(0.0, started + now[name].seconds - time.monotonic()))
            found[name], reason = thread.outcome or (
                None,
                f"{TIMEOUT}the {name} collector did not finish in {now[name].seconds:g} s",
            )
            if reason:
                failed[name] = reason
    return {
        "root": os.geteuid() == 0,
        "container": container(),
        "found": found,
        "failed": failed,
    }


class _Thread(threading.Thread):
    """A thread that runs one collector. When it has finished, `outcome` is (result, error message)."""

    def __init__(self, part: Part, wants: Mapping[str, Any]) -> None:
        super().__init__(daemon=True)
        self._part, self._wants = part, wants
        self.outcome: tuple[dict[str, Any] | None, str] | None = None
        self.start()

    def run(self) -> None:
        try:
            self.outcome = self._part.collect(self._wants), ""
        except Exception as exc:  # one failure must not discard the other collectors' results
            self.outcome = None, _reason(exc)[:_MOST_REASON]


def _reason(exc: Exception) -> str:
    if isinstance(exc, PermissionError) and os.geteuid() != 0:
        return f"{type(exc).__name__}: {exc}"
    return describe(exc)


def main(wants: Mapping[str, Any], _program: bytes) -> None:
    """Entry point of the process that launch.py starts: print one line of JSON, and kill all child processes."""
    # Start a new process group, unless this process already leads one.
    with contextlib.suppress(OSError):
        os.setsid()
    # Have SIGALRM kill this process if even the main thread, which enforces the collectors' timeouts, hangs.
    signal.alarm(int(longest(PARTS)) + 2)
    os.environ.clear()
    os.environ.update(PATH=_PATH, LC_ALL="C")
    text = json.dumps(collect(wants, PARTS))
    with contextlib.suppress(OSError):
        sys.stdout.write(f"{text}\n")
        sys.stdout.flush()
    if os.getpgrp() == os.getpid():
        # Kill the whole group, including any hung command that a collector left behind.
        os.killpg(0, signal.SIGKILL)
    os._exit(0)

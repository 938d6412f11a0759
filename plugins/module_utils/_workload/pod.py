# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The test pod as its host sees it: a process whose network namespace the host's Python can enter."""

from __future__ import annotations

import ctypes
import os
import re

from .._cluster.ask import AskError, ask

_CLONE_NEWNET = 0x40000000
_CRICTL_SECONDS = 10.0


class PodError(Exception):
    """The pod cannot be used for the test."""


def find(crictl: str, container: str, namespace: str) -> int:
    """The pid of the container, which must belong to this test. Raises PodError."""
    if not re.fullmatch(r"[0-9a-f]+", container):
        raise PodError("the test pod has no valid container id")
    try:
        found = ask([crictl, "inspect", "-o", "json", container], _CRICTL_SECONDS)
        owner = found["status"]["labels"]["io.kubernetes.pod.namespace"]
        pid = int(found["info"]["pid"])
    except AskError as exc:
        raise PodError(f"crictl inspect failed: {exc}") from exc
    except (KeyError, TypeError, ValueError) as exc:
        raise PodError("crictl inspect does not show the pid of the test pod") from exc
    if owner != namespace or not is_running(pid):
        raise PodError("the test pod no longer runs on this host")
    if os.path.samefile(_network(pid), "/proc/self/ns/net"):
        raise PodError("the test pod has no network namespace of its own")
    return pid


def _network(pid: int) -> str:
    return f"/proc/{pid}/ns/net"


def is_running(pid: int) -> bool:
    """Return whether the process is alive. A zombie counts as dead, since it has no namespaces."""
    return os.path.exists(_network(pid))


def enter(pid: int) -> None:
    """Move the calling thread, and only it, into the network namespace of the process. Raises PodError."""
    try:
        with open(_network(pid), "rb") as namespace:
            # Call libc directly, because os.setns exists only from Python 3.12 on.
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), _CLONE_NEWNET):
                raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    except OSError as exc:
        raise PodError(
            f"cannot enter the network namespace of the test pod: {exc.strerror}"
        ) from exc

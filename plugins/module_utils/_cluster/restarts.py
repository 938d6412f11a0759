# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Replace a control plane file on this host, and restart the pods that read their files only at startup."""

from __future__ import annotations

import os
import shutil
from pathlib import Path
from typing import Sequence

from .._host.control_plane import API_SERVER
from .._host.files import text
from .ask import AskError, do
from .waiting import api_server_error, wait_until_ok

# The name prefixes of the static pods. kube-vip is included because it reads admin.conf only at startup.
_PODS = "^(kube-apiserver|kube-controller-manager|kube-scheduler|kube-vip|etcd)-"


def replace(path: Path, content: str) -> None:
    """Replace a file atomically, because the kubelet may read it at any time. The kubelet ignores dotfiles."""
    new = path.with_name(f".{path.name}")
    new.touch(0o600)
    new.write_text(content, encoding="utf-8")
    shutil.copymode(str(path), str(new))
    owner = path.stat()
    os.chown(str(new), owner.st_uid, owner.st_gid)
    os.replace(str(new), str(path))


def pods(bin_dir: str, error: type[Exception]) -> list[str]:
    """Return the sandbox IDs of the control plane pods. Raises `error`."""
    argv = ["pods", "--namespace=kube-system", f"--name={_PODS}", "-q"]
    return do([f"{bin_dir}/crictl", *argv], error).split()


def not_stopped(bin_dir: str, old: Sequence[str], has: str) -> str | None:
    """Remove the pod sandboxes in `old` that still exist, so that the kubelet recreates them.

    Return an error message or None. `has` is a phrase for that message that names what the old pods still use, such as
    "the old certificates".
    """
    stop = [f"{bin_dir}/crictl", "rmp", "-f"]
    try:
        if left := [pod for pod in pods(bin_dir, AskError) if pod in old]:
            do([*stop, *left], AskError)
    except AskError as exc:
        return (
            f"{exc}. The running containers still use {has}, and a later run will not restart them: on this host run "
            f"'{' '.join([*stop, *old])}'"
        )
    return None


def restart(
    bin_dir: str,
    kube_config_dir: str,
    has: str,
    timeout: float,
    error: type[Exception],
    keep: Sequence[str] = (),
) -> None:
    """Restart the control plane pods except the IDs in `keep`, and wait for the API server.

    `timeout` is in seconds. Raises `error`.
    """
    old = [pod for pod in pods(bin_dir, error) if pod not in keep]
    wait_until_ok(lambda: not_stopped(bin_dir, old, has), timeout, error)
    manifest = text(Path(kube_config_dir, API_SERVER)) or ""
    wait_until_ok(lambda: api_server_error(bin_dir, kube_config_dir, manifest), timeout, error)

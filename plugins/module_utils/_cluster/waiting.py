# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Wait for restarted components on this host."""

from __future__ import annotations

import time
from typing import Callable

from .._host.control_plane import api_server
from .ask import do
from .static_pod import exit_message

_PAUSE_SECONDS = 1.0


class _NoResponseError(Exception):
    """The API server did not respond."""


def wait_until_ok(wrong: Callable[[], str | None], timeout: float, error: type[Exception]) -> None:
    """Poll `wrong` until it returns no error message. After `timeout` seconds, raise `error` with the last one."""
    until = time.monotonic() + timeout
    while why := wrong():
        if time.monotonic() > until:
            raise error(f"timed out after {timeout:g} s: {why}")
        time.sleep(_PAUSE_SECONDS)


def api_server_error(bin_dir: str, kube_config_dir: str, manifest: str) -> str | None:
    """Return an error message if the API server in this pod manifest is not ready, otherwise None."""
    server = api_server(manifest)
    argv = [
        f"{bin_dir}/kubectl", f"--kubeconfig={kube_config_dir}/admin.conf", f"--server={server}",
        "--request-timeout=5s", "get", "--raw", "/readyz",
    ]  # fmt: skip
    try:
        do(argv, _NoResponseError)
    except _NoResponseError as exc:
        return (
            f"the API server does not respond at {server} ({exit_message('kube-apiserver') or exc})"
        )
    return None

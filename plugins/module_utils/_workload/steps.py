# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The steps of the workload test that run on a host."""

from __future__ import annotations

import hashlib
from typing import Any, Callable, Mapping

from .._cluster.images import pause_image
from .._commands import CommandTimeoutError
from .._host.files import text
from .._peer_agent import NONCE_BYTES
from . import egress, lifecycle, listener, objects, pod, probes
from .api import Api, ApiError

Request = Mapping[str, Any]


def _nonce(request: Request) -> bytes:
    """Return a nonce that distinguishes this run's pods from any other responder. It is not a secret."""
    return hashlib.sha256(request["namespace"].encode()).digest()[:NONCE_BYTES]


def _crictl(request: Request) -> str:
    return f"{request['bin_dir']}/crictl"


def _create(request: Request) -> dict[str, Any]:
    hosts = dict(request["hosts"])
    # With --limit, a "reference" host outside the limit gets a test pod too. No earlier task has looked up its pause
    # image, so do that here.
    if reference := request["reference"]:
        hosts[reference] = {**hosts[reference], "image": pause_image(_crictl(request), 10.0)}
    return lifecycle.create(Api(request["kube_config_dir"]), {**request, "hosts": hosts})


def _listen(request: Request) -> dict[str, Any]:
    pid = pod.find(_crictl(request), request["container"], request["namespace"])
    listener.start(pid, request["ips"], _nonce(request), request["lifetime"])
    return {}


def _probe(request: Request) -> dict[str, Any]:
    container = request["container"]
    pid = pod.find(_crictl(request), container, request["namespace"]) if container else None
    node = probes.Node(pid, request["namespace"], _nonce(request), request["kube_config_dir"])
    results = probes.run(request["probes"], node.attempt, request["patience"])
    # Check that the listener still runs: a preempted pod or a killed listener would look like a network fault.
    if pid and not any(
        f":{objects.PORT:04X} " in (text(f"/proc/{pid}/net/{table}") or "")
        for table in ("udp", "udp6")
    ):
        raise pod.PodError("the test pod or its listener was stopped during the test")
    outside = (
        egress.compare(pid, request["image"], request["kube_config_dir"])
        if pid and request.get("image")
        else []
    )
    return {"probes": results, "egress": outside}


def _delete(request: Request) -> dict[str, Any]:
    errors = lifecycle.delete(Api(request["kube_config_dir"]), request["namespaces"])
    if errors:
        raise ApiError("; ".join(errors))
    return {}


STEPS: dict[str, Callable[[Request], dict[str, Any]]] = {
    "create": _create,
    "listen": _listen,
    "probe": _probe,
    "delete": _delete,
}


def run(step: str, request: Request) -> dict[str, Any]:
    """Run a step. Return its result under "found", or the reason for its failure under "error"."""
    try:
        return {"found": STEPS[step](request), "error": None}
    except (ApiError, CommandTimeoutError, pod.PodError) as exc:
        return {"found": None, "error": str(exc)}

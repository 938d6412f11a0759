# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The health endpoints of the control plane components on this host, and the aggregated APIs."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any, Mapping

from .._host import processes
from .._host.control_plane import flags
from .._host.files import text
from .._host.web import client
from . import static_pod
from .ask import ask_all, ask_pages, failure
from .kubernetes import Places

# The default --secure-port of each component.
PORTS = {"kube-controller-manager": 10257, "kube-scheduler": 10259}
_MAX_TEXT = 300


def collect(places: Places, timeout: float) -> dict[str, Any]:
    """Run the health checks. A check that fails to run is None, with the reason under "errors".

    `timeout` is in seconds per request.
    """
    get = places.get(timeout)
    manifests = Path(places.kubeconfig).parent / "manifests"
    return ask_all(
        {
            "readyz": lambda: _readyz(get, timeout),
            "api_server_seconds": api_server_seconds,
            "components": lambda: [_component(name, manifests, timeout) for name in PORTS],
            "api_services": lambda: _unavailable(get, timeout),
        }
    )


def settled(found: Mapping[str, Any]) -> bool:
    """Return whether the result of collect() shows nothing that is still starting, so that polling can stop.

    A component without a manifest is not waited for, since it will never start.
    """
    starting = [each for each in found["components"] or () if each["error"]]
    return found["readyz"] == "ok" and not starting and not found["api_services"]


def api_server_seconds(proc: Path = Path("/proc")) -> int | None:
    """Return the uptime in seconds of the newest API server process on this host."""
    ages = (
        processes.seconds(pid, proc) for pid, _line in processes.commands("kube-apiserver", proc)
    )
    return min((age for age in ages if age is not None), default=None)


def _readyz(get: list[str], timeout: float) -> str:
    error = failure([*get, "/readyz"], timeout)
    if error is None:
        return "ok"
    failed = re.findall(r"\[-\]([\w/.-]+)", error)
    return (f"failed checks: {', '.join(failed)}" if failed else " ".join(error.split()))[
        :_MAX_TEXT
    ]


def _component(name: str, manifests: Path, timeout: float) -> dict[str, Any]:
    manifest = text(manifests / f"{name}.yaml")
    error = None if manifest is None else _healthz(flags(manifest), PORTS[name], timeout)
    return {
        "name": name,
        "manifest": manifest is not None,
        "error": error,
        "log": static_pod.exit_message(name) if error else None,
    }


def _healthz(options: Mapping[str, str], default_port: int, timeout: float) -> str | None:
    port = options.get("secure-port", str(default_port))
    if port == "0":
        return None
    address = options.get("bind-address", "0.0.0.0")
    address = "127.0.0.1" if address in ("0.0.0.0", "::") else address
    url = f"https://{f'[{address}]' if ':' in address else address}:{port}/healthz"
    # Skip TLS verification, because the controller manager and the scheduler use self-signed serving certificates.
    response = client({}, timeout, False)("GET", url)
    if response.error is None and response.status in (200, 206, 401, 403):
        return None
    return f"{url}: {response.error or f'HTTP {response.status}'}"[:_MAX_TEXT]


def _unavailable(get: list[str], timeout: float) -> list[dict[str, str]]:
    listed = ask_pages(
        get, "/apis/apiregistration.k8s.io/v1/apiservices", lambda item: item, timeout
    )
    return [
        {"name": each["metadata"]["name"], "why": str(condition.get("message", ""))[:_MAX_TEXT]}
        for each in listed["items"]
        for condition in each.get("status", {}).get("conditions") or ()
        if condition["type"] == "Available" and condition["status"] != "True"
    ]

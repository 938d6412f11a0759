# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Query the API as its clients do: through the shared address, and without credentials."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from .._host import control_plane
from .._host.files import text
from .._host.web import client
from .ask import BARE, failure, read
from .kubernetes import Places

_MAX_ERROR = 300
# An address without a holder costs this time in every plan.
_REQUEST_SECONDS = 4


def shared_address(places: Places, url: str, timeout: float) -> dict[str, Any]:
    """Return the error of a request to `url`, and whether this host has that address and kube-vip."""
    kubectl = [places.kubectl, f"--kubeconfig={places.kubeconfig}", f"--server={url}"]
    error = failure(
        [*kubectl, f"--request-timeout={_REQUEST_SECONDS}s", "get", "--raw", "/version"], timeout
    )
    own = read([*BARE, "ip", "-o", "address", "show", "to", str(urlsplit(url).hostname)], timeout)
    return {
        "error": error and error.strip().splitlines()[-1][:_MAX_ERROR],
        "holds": bool(own.strip()),
        "has_kube_vip": os.path.exists(Path(places.kubeconfig).parent / "manifests/kube-vip.yml"),
    }


def anonymous_status(places: Places, timeout: float) -> int | None:
    """Return the HTTP status with which this host's API server answers an anonymous request for cluster-info."""
    manifest = text(Path(places.kubeconfig).parent / control_plane.API_SERVER) or ""
    path = "/api/v1/namespaces/kube-public/configmaps/cluster-info"
    # The request has no credentials, so the server's certificate does not matter.
    return client({}, timeout, False)("GET", control_plane.api_server(manifest) + path).status

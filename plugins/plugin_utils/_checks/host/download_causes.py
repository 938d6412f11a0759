# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Choose the fix for a failed download from the server's response or the error."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._host.asked import RATE_LIMITED, UNTRUSTED

TRUST_STORE = "Add the CA of the server or proxy to the host's trust store."
REGISTRY_TRUST = {
    "containerd": "For a private registry, you can set ca in containerd_registries_mirrors instead.",
    "crio": (
        "For a private registry, you can put the CA certificate in /etc/containers/certs.d/REGISTRY/ca.crt instead."
    ),
    "docker": "For a private registry, you can put the CA certificate in /etc/docker/certs.d/REGISTRY/ca.crt instead.",
}
_PROXY_AUTHENTICATION = 407


def fix(failure: Mapping[str, Any], other_trust: str = "") -> str:
    """Return the fix for a failed download, or "" if the cause is unknown.

    For an untrusted certificate, the fix is to add the CA to the host's trust store. `other_trust` is a sentence to
    append, with an alternative for the program that downloads.
    """
    status, error = failure["status"], str(failure["error"])
    if status == RATE_LIMITED:
        return "The server is rate limiting this host, even after retries. Try again later, or use a mirror."
    if status == _PROXY_AUTHENTICATION or "Tunnel connection failed: 407" in error:
        return "The proxy requires valid credentials. Set http_proxy and https_proxy to http://USER:PASSWORD@HOST:PORT."
    if UNTRUSTED not in error:
        return ""
    if "expired" in error or "not yet valid" in error:
        return "Check the host's clock. If it is correct, renew the server's certificate."
    if "mismatch" in error:
        return (
            "Add this name or address to the subjectAltName of the server's certificate, "
            "or use a name from the certificate."
        )
    return f"{TRUST_STORE} {other_trust}".strip()


def plain_http(runtime: str, registry: str, server: str) -> str:
    """Return advice for configuring `runtime` to pull the images of `registry` from `server` without TLS."""
    if runtime == "docker":
        return f"add {server} to docker_insecure_registries."
    if runtime == "crio":
        return (
            f"add to crio_registries: {{prefix: '{registry}', location: '{server}', insecure: true, "
            "unqualified: false}"
        )
    return (
        f"add to containerd_registries_mirrors: {{prefix: '{registry}', mirrors: [{{host: 'http://{server}', "
        "capabilities: [pull, resolve]}]}"
    )

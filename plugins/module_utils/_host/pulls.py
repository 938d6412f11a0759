# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Make the requests of an image pull, without downloading a layer."""

from __future__ import annotations

import json
from functools import partial
from typing import Any, Iterator, Mapping

from . import reference, registry, web
from .asked import RATE_LIMITED

ACCEPT = ", ".join(
    (
        "application/vnd.oci.image.index.v1+json",
        "application/vnd.docker.distribution.manifest.list.v2+json",
        "application/vnd.oci.image.manifest.v1+json",
        "application/vnd.docker.distribution.manifest.v2+json",
    )
)


MAX_MANIFEST = 4 << 20


def probe(entry: Mapping[str, Any], proxies: Mapping[str, str], seconds: float) -> dict[str, Any]:
    """Test a pull of the entry's image. Return {} on success, otherwise status, error and is_redirected."""
    image, failures = reference.parse(entry["image"]), []
    if image is None:
        return {"status": None, "error": "the image name is invalid"}
    for opened, base in sources(proxies, entry, image, seconds):
        try:
            if not (failure := _pull(opened, base, image.digest or image.tag)):
                return {}
        except web.ERRORS as exc:
            failure = {
                **web.said(exc)._asdict(),
                "is_redirected": isinstance(exc, web.RedirectError),
            }
        except (LookupError, TypeError):
            failure = {"status": None, "error": "the response is not an image manifest"}
        failures.append(failure)
    return failures[0] if failures else {"status": None, "error": "the registry has no endpoint"}


def _pull(opened: web.Open, base: str, name: str) -> dict[str, Any]:
    def manifest(name: str) -> Any:
        with opened("GET", f"{base}/manifests/{name}", {"Accept": ACCEPT}) as response:
            return json.loads(response.read(MAX_MANIFEST))

    # Use HEAD for Docker Hub, where a GET counts against the pull rate limit.
    if f"//{reference.server(reference.DOCKER_HUB)}/" in base:
        with opened("HEAD", f"{base}/manifests/{name}", {"Accept": ACCEPT}) as response:
            is_used_up = response.headers.get("RateLimit-Remaining", "").startswith("0;")
        return {"status": RATE_LIMITED, "error": None} if is_used_up else {}
    found = manifest(name)
    if "manifests" in found:
        found = manifest(found["manifests"][0]["digest"])
    opened("GET", f"{base}/blobs/{found['config']['digest']}", {}).close()
    return {}


def sources(
    proxies: Mapping[str, str], entry: Mapping[str, Any], image: reference.Reference, seconds: float
) -> Iterator[tuple[web.Open, str]]:
    """For each endpoint that serves the image, an opener and the URL of its repository."""
    listed = registry.endpoints(entry)
    # Ignore TLS problems and allow plain HTTP: other checks cover those, and this one checks only the content.
    plain = f"http://{image.registry}/v2"
    if ":" in image.registry and plain not in [each["url"] for each in listed]:
        listed.append({"url": plain})
    for endpoint in listed:
        prefix = endpoint.get("replaces", "")
        if f"/{image.path}/".startswith(f"{prefix}/"):
            opened = registry.opener({**endpoint, "verify": False}, proxies, seconds)
            if (
                entry.get("runtime") == "containerd"
                and f"//{image.registry}/" not in endpoint["url"]
            ):
                opened = partial(_with_namespace, opened, image.registry)
            yield opened, endpoint["url"] + f"/{image.path}"[len(prefix) :]


def _with_namespace(
    opened: web.Open, namespace: str, method: str, url: str, headers: Mapping[str, str]
) -> Any:
    """Send a request with the ns parameter, by which containerd tells a mirror the upstream registry."""
    return opened(method, f"{url}?ns={namespace}", headers)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Compute the registry endpoints that each container runtime pulls from, given Kubespray's configuration.

An endpoint has the keys `url` (the repository path is appended) and `verify`. Optional keys: `ca` and `client` (files
on the host), `credentials` (true if the runtime sends credentials, which are not included here) and `replaces` (the
part of the repository path that `url` already covers).
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._host import no_proxy
from ansible_collections.k8n.cluster.plugins.module_utils._host.reference import (
    DOCKER_HUB,
    Reference,
    server,
)

from .images import shown
from .values import Values

Endpoint = dict[str, Any]
_LISTS = {
    "containerd": "containerd_registries_mirrors",
    "crio": "crio_registries",
    "docker": "docker_registry_mirrors",
}
_URL = re.compile(r"https?://(?:[\w.-]+|\[[0-9A-Fa-f:.]+\])(?::\d+)?(?:/\S*)?")


class Runtime:
    """The registry settings of the cluster's container runtime."""

    def __init__(self, values: Values) -> None:
        self.name = values.text("container_manager") or "containerd"
        self._values = values
        self._listed = _list(values.get(_LISTS.get(self.name, "")))
        logins = _mappings(values.get(f"{self.name}_registry_auth"))
        self._private = [str(each.get("registry")) for each in logins]
        self._insecure = []
        if self.name != "containerd":
            self._insecure = _list(values.get(f"{self.name}_insecure_registries"))
        if self.name == "docker":
            options = values.text("docker_options") or ""
            self._insecure += re.findall(r"--insecure-registry[= ](\S+)", options)
            self._listed += re.findall(r"--registry-mirror[= ](\S+)", options)

    def configures(self, registry: str) -> bool:
        """Whether Kubespray overwrites the host's own settings for this registry."""
        return any(each.get("prefix") == registry for each in _mappings(self._listed))

    def endpoints(self, image: Reference) -> list[Endpoint]:
        """Return the endpoints for an image, in the order in which the runtime tries them."""
        route = {"crio": self._crio, "docker": self._docker}.get(self.name, self._containerd)
        return [
            {**each, "credentials": True} if each["url"].split("/")[2] in self._private else each
            for each in route(image)
            if _URL.fullmatch(each["url"])
        ]

    def _containerd(self, image: Reference) -> Iterator[Endpoint]:
        entries = {str(each.get("prefix")): each for each in _mappings(self._listed)}
        entry = entries.get(image.registry) or entries.get("_default") or {}
        for mirror in _mappings(entry.get("mirrors")):
            # Skip a mirror without the `resolve` capability, because containerd cannot look up a tag there.
            if "resolve" not in str(mirror.get("capabilities", "resolve")).lower():
                continue
            url = _api(mirror.get("host"), bool(self._values.truth(mirror.get("override_path"))))
            optional = {
                "ca": _list(mirror.get("ca")),
                "client": _list(next(iter(_list(mirror.get("client"))), None)),
                "credentials": "header" in mirror,
            }
            endpoint = {"url": url, "verify": not self._values.truth(mirror.get("skip_verify"))}
            endpoint.update({key: value for key, value in optional.items() if value})
            yield endpoint
            # containerd also tries HTTPS for an http:// mirror if its configuration has the key skip_verify, which
            # Kubespray always writes.
            if url.startswith("http:") and ":80/" not in url:
                yield {**endpoint, "url": url.replace("http:", "https:", 1)}
        if entry.get("server"):
            yield {"url": _api(entry["server"]), "verify": True}
        # Fall back to the image's own registry, except for a _default entry without `server`: there Kubespray writes
        # server = "https://_default", which does not work.
        elif entry.get("prefix") != "_default" or "server" in entry:
            yield from self._direct(image.registry)

    def _crio(self, image: Reference) -> Iterator[Endpoint]:
        matching = {}
        for entry in _mappings(self._listed):
            prefix = str(entry.get("prefix") or entry.get("location"))
            wildcard = prefix.startswith("*.") and image.registry.endswith(prefix[1:])
            if wildcard or f"{image.repository}/".startswith(f"{prefix}/"):
                matching[prefix] = entry
        prefix = max(matching, key=len, default="")
        entry = matching.get(prefix, {})
        replaces = {"replaces": prefix[prefix.index("/") :]} if "/" in prefix else {}
        primary = [] if self._values.truth(entry.get("blocked")) else [entry]
        for each in [*_mappings(entry.get("mirrors")), *primary]:
            location = shown(str(each.get("location") or image.registry))
            for endpoint in self._direct(location, bool(self._values.truth(each.get("insecure")))):
                yield {**endpoint, **replaces}

    def _docker(self, image: Reference) -> Iterator[Endpoint]:
        for mirror in self._listed if image.registry == DOCKER_HUB else ():
            url = _api(mirror)
            yield {"url": url, "verify": not self._is_insecure(url.split("/")[2])}
        yield from self._direct(image.registry)

    def _direct(self, location: str, insecure: bool = False) -> Iterator[Endpoint]:
        registry, slash, path = location.partition("/")
        insecure = insecure or self._is_insecure(registry)
        for scheme in ("https", "http") if insecure else ("https",):
            yield {"url": f"{scheme}://{server(registry)}/v2{slash}{path}", "verify": not insecure}

    def _is_insecure(self, registry: str) -> bool:
        host = re.sub(r":\d+$", "", registry).strip("[]")
        listed = [str(each).rpartition("://")[2] for each in self._insecure]
        # Only the host can tell whether a DNS name resolves into an insecure CIDR, so assume that it does.
        in_network = any(
            no_proxy.in_network(host, each) or not no_proxy.is_address(host)
            for each in listed
            if re.search(r"/\d+$", each)
        )
        return registry in listed or in_network or no_proxy.is_loopback(host)


def _api(host: object, override_path: bool = False) -> str:
    url = shown(str(host).strip()).rstrip("/")
    url = url if "://" in url else f"https://{url}"
    return url if override_path or url.endswith("/v2") else f"{url}/v2"


def _list(value: object) -> list[Any]:
    return list(value) if isinstance(value, list) else [value] if value else []


def _mappings(value: object) -> list[Mapping[str, Any]]:
    return [each for each in _list(value) if isinstance(each, Mapping)]

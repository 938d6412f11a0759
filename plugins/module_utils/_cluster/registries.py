# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the registries from which this host pulled its images still respond.

Only registries that are configured for containerd and that an image on the host comes from are checked. Manually loaded
images need no registry.
"""

from __future__ import annotations

import os
import re
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Iterable, Mapping

from .._host.files import text
from .._host.web import RUNTIME_SECONDS, Behavior, client
from . import ask, images

_MAX_TEXT = 200
_SECONDS = 3.0
_LINE = re.compile(r"^\s*(?P<key>[\w\"-]+)\s*=\s*(?P<value>.+?)\s*$")
_HOST = re.compile(r"^\s*\[host\.\"(?P<url>[^\"]+)\"\]\s*$")
_BELOW = re.compile(r"/v2/.*")
_QUOTED = re.compile(r"\"([^\"]*)\"")
# containerd encodes a port in a directory name as _PORT_.
_PORT = re.compile(r"_(\d+)_$")
_PROXY = re.compile(r"\b(https?_proxy|no_proxy)=(\S*?)(?=[\"\s]|$)", re.IGNORECASE)
_ALL = "_default"


def collect(folder: str, crictl: str, timeout: float) -> list[dict[str, Any]] | None:
    """Return each registry with the error of each of its servers (None if it responds), or None without registries.

    `folder` is containerd's directory with a hosts.toml per registry. `timeout` is in seconds per command.
    """
    try:
        configured = sorted(os.listdir(folder))
    except OSError:
        return None
    used = _used(crictl, timeout)
    wanted = [name for name in configured if name == _ALL or _PORT.sub(r":\1", name) in used]
    if not wanted:
        return None
    proxies = _proxies(timeout)
    servers = {
        name: found for name in wanted if (found := read(text(f"{folder}/{name}/hosts.toml") or ""))
    }
    with ThreadPoolExecutor(len(wanted)) as pool:
        answers = pool.map(lambda each: _ask(each, proxies), servers.values())
    return [
        {"registry": _PORT.sub(r":\1", name)[:_MAX_TEXT], "servers": each}
        for name, each in zip(servers, answers)
    ]


def _used(crictl: str, timeout: float) -> set[str]:
    """The registries of the images on this host."""
    names = images.names(crictl, timeout)
    return {str(name).split("/", 1)[0] for name in names if "/" in str(name)}


def read(hosts: str) -> list[tuple[str, bool]]:
    """Parse a hosts.toml into the URLs to probe, each with whether to verify TLS against the system trust store."""
    servers: list[tuple[str, dict[str, str]]] = []
    fallback = None
    for line in hosts.splitlines():
        if host := _HOST.match(line):
            servers.append((host.group("url"), {}))
        elif pair := _LINE.match(line):
            if servers:
                servers[-1][1][pair.group("key")] = pair.group("value")
            elif pair.group("key") == "server":
                fallback = next(iter(_QUOTED.findall(pair.group("value"))), None)
    asked = [
        (
            # Cut the path after /v2: it is an image prefix, as in a Harbor proxy cache, and cannot be probed itself.
            _BELOW.sub("/v2", url)
            if values.get("override_path") == "true" or url.rstrip("/").endswith("/v2")
            else f"{url.rstrip('/')}/v2",
            values.get("skip_verify") != "true" and "ca" not in values,
        )
        for url, values in servers
        if "pull" in values.get("capabilities", "pull")
    ]
    if fallback and fallback.rstrip("/") not in [url.rstrip("/") for url, _values in servers]:
        asked.append((f"{fallback.rstrip('/')}/v2", True))
    return [
        (f"{'' if '://' in url else 'https://'}{url.rstrip('/')}/", verify) for url, verify in asked
    ]


def _ask(servers: Iterable[tuple[str, bool]], proxies: Mapping[str, str]) -> list[dict[str, Any]]:
    def one(server: tuple[str, bool]) -> dict[str, Any]:
        url, verify = server
        answer = client(
            proxies, _SECONDS, verify, Behavior(go=True, response_seconds=RUNTIME_SECONDS)
        )("GET", url)
        error = answer.error
        # An authentication error still proves that the registry responds.
        if error is None and answer.status not in (200, 206, 401, 403, 429):
            error = f"HTTP {answer.status}"
        return {"url": url[:_MAX_TEXT], "error": error and " ".join(error.split())[:_MAX_TEXT]}

    asked = list(servers)
    with ThreadPoolExecutor(len(asked)) as pool:
        return list(pool.map(one, asked))


def _proxies(timeout: float) -> dict[str, str]:
    """The proxies that systemd gives to containerd."""
    argv = ["systemctl", "show", "-p", "Environment", "containerd.service"]
    said = ask.read(argv, timeout)
    return {name.lower(): value for name, value in _PROXY.findall(said)}

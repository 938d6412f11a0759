# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Probe downloads as get_url, Helm and the package manager would make them, with one request each.

Each function returns "status" and "error", or an empty result if the download will work.
"""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Any, Mapping

from . import web
from .asked import Answer, Ask

if TYPE_CHECKING:
    from .repositories import Repository

_FOUND = (200, 206)
_DENIED = (401, 403)
# The HTTP statuses after which a HEAD request is repeated as a GET. get_url, Helm and the package managers use GET, and
# some servers accept nothing else.
_HEAD_REFUSED = (400, 403, 404, 405, 501)
_NO_SERVER = (None, 407, 502, 503, 504)


def file(
    entry: Mapping[str, Any], proxies: Mapping[str, str], seconds: float, verify: bool
) -> dict[str, Any]:
    answer = _head(web.client(proxies, seconds, verify, web.get_url(proxies)), entry["url"])
    # Kubespray's get_url task may find credentials in root's .netrc. If that file exists, or we are not root and cannot
    # tell, a 401 is not a failure.
    netrc = os.geteuid() != 0 or os.path.exists(os.path.expanduser("~root/.netrc"))
    denied = _DENIED if entry.get("credentials") else (401,) if netrc else ()
    return {} if answer.status in (*_FOUND, *denied) else answer._asdict()


def chart(entry: Mapping[str, Any], proxies: Mapping[str, str], seconds: float) -> dict[str, Any]:
    if os.path.isfile(os.path.expanduser(entry.get("cached", ""))):
        return {}
    if entry["client"] == "helm":
        # Use only the two proxy URLs, because Kubespray passes neither no_proxy nor SSL_CERT_FILE to Helm.
        proxies = {key: proxies.get(key, "") for key in ("http_proxy", "https_proxy")}
    behavior = _long_timeout(proxies)._replace(go=True)
    ask = web.client(proxies, seconds, verify=True, behavior=behavior)
    answer = _head(ask, f"{entry['url'].rstrip('/')}/index.yaml")
    return {} if answer.status in (*_FOUND, *_DENIED) else answer._asdict()


def packages(repository: Repository, seconds: float) -> dict[str, Any]:
    proxies = dict.fromkeys(("http_proxy", "https_proxy"), repository.proxy)
    ask = web.client(proxies, seconds, repository.verify, _long_timeout(proxies))
    for path in repository.paths or ("/",):
        answer = _head(ask, repository.origin + path)
        if answer.status in _NO_SERVER:
            break
        if not repository.paths or answer.status in (*_FOUND, 401):
            return {}
    return answer._asdict()


def _long_timeout(proxies: Mapping[str, str]) -> web.Behavior:
    """Return get_url's settings with a longer response timeout, for probes that imitate apt, dnf or Helm.

    apt and dnf wait 30 s for a response, and Helm 120 s.
    """
    return web.get_url(proxies)._replace(response_seconds=web.RUNTIME_SECONDS)


def _head(ask: Ask, url: str) -> Answer:
    answer = ask("HEAD", url)
    return ask("GET", url) if answer.status in _HEAD_REFUSED else answer

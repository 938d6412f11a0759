# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Contact a registry as the container runtime will.

plugin_utils/_kubespray/settings/endpoints.py derives a registry's endpoints from Kubespray's variables.
"""

from __future__ import annotations

import glob
import json
import re
import urllib.error
from typing import Any, Callable, Mapping, Sequence
from urllib.parse import urlencode, urlsplit

from . import reference, web
from .asked import UNTRUSTED, Answer
from .files import text
from .staggered import staggered

_REACHED = (200, 206, 401)
_UNAUTHORIZED = 401
_HEAD_START_SECONDS = 1.5
_MAX_TOKEN = 1 << 16
_ETC = "/etc"
_CONFIG = {"containerd": "containerd", "crio": "containers", "docker": "docker"}


def endpoints(registry: Mapping[str, Any]) -> list[dict[str, Any]]:
    """The endpoints in the runtime's order, including what was configured on this host by hand."""
    host = registry["host"]
    unverified = [f"https://{reference.server(host)}/v2", f"http://{host}/v2"]
    if "endpoints" not in registry:
        mirrors = ["/".join([*url.split("/")[:3], "v2"]) for url in registry.get("mirrors", ())]
        return [{"url": url, "verify": False} for url in mirrors + unverified]
    directory = f"{_ETC}/{_CONFIG.get(registry['runtime'])}"
    found = []
    for each in registry["endpoints"]:
        netloc = urlsplit(each["url"]).netloc
        ca = [*each.get("ca", ()), *_files(directory, netloc, "*.crt")]
        pairs = [[path, f"{path[:-4]}key"] for path in _files(directory, netloc, "*.cert")]
        found.append({"client": next(iter(pairs), ()), **each, "ca": ca})
    # Also try the mirrors in a registry configuration that the user wrote by hand. Its TLS settings are not parsed, so
    # skip verification for them.
    if not registry.get("configured") and (own := _own_configuration(directory, host)):
        mirrors = [
            f"{url}/v2" for url in re.findall(r"""host\.["'](https?://[^/"'@]+)[/"']""", own)
        ]
        found += [{"url": url, "verify": False} for url in mirrors + unverified]
    return found


def _files(directory: str, host: str, pattern: str) -> list[str]:
    names = dict.fromkeys([host, re.sub(r":(\d+)$", r"_\1_", host), "_default"])
    return [
        path
        for name in names
        for path in sorted(glob.glob(f"{directory}/certs.d/{glob.escape(name)}/{pattern}"))
    ]


def _own_configuration(directory: str, host: str) -> str:
    for path in _files(directory, host, "hosts.toml"):
        return text(path) or ""
    patterns = ("daemon.json", "registries.conf", "registries.conf.d/*.conf")
    contents = (
        re.sub(r"#.*", "", text(path) or "")
        for pattern in patterns
        for path in glob.glob(f"{directory}/{pattern}")
    )
    named = re.compile(rf'{re.escape(host)}|/\d+"')
    return next((each for each in contents if "insecure" in each and named.search(each)), "")


def opener(endpoint: Mapping[str, Any], proxies: Mapping[str, str], seconds: float) -> web.Open:
    """Like web.opener(), but the opener also answers a Bearer challenge with an anonymous token."""
    behavior = web.Behavior(
        go=True,
        ca=tuple(endpoint.get("ca", ())),
        client=tuple(endpoint.get("client", ())),
        retries=3,
        response_seconds=web.RUNTIME_SECONDS,
    )
    verify = endpoint["verify"] and endpoint["url"].startswith("https:")
    plain = web.opener(proxies, seconds, verify, behavior)
    authorization: dict[str, str] = {}

    def opened(method: str, url: str, headers: Mapping[str, str]) -> Any:
        try:
            return plain(method, url, {**headers, **authorization})
        except urllib.error.HTTPError as exc:
            challenge = exc.headers.get("WWW-Authenticate", "")
            token = exc.code == _UNAUTHORIZED and _token(plain, challenge, url)
            # A request for the API root (/v2/) is not repeated with the token: it only tests reachability, which the
            # token service's response has shown.
            if not token or url.endswith("/"):
                raise
            exc.close()
        authorization["Authorization"] = f"Bearer {token}"
        try:
            return plain(method, url, {**headers, **authorization})
        except urllib.error.HTTPError as exc:
            # Report these as "credentials required", because some registries answer 403 or 404 to hide a private
            # repository from an anonymous user.
            if exc.code in ((403, 404) if endpoint.get("credentials") else (403,)):
                exc.code = _UNAUTHORIZED
            raise

    return opened


def _token(opened: web.Open, challenge: str, url: str) -> str:
    """Fetch an anonymous token, or "" if credentials are required. Raises OSError if the service is unreachable."""
    fields = dict(re.findall(r'(\w+)="([^"]*)"', challenge))
    realm = fields.get("realm", "")
    if not challenge.lower().startswith("bearer ") or not re.match(r"https?://", realm):
        return ""
    if repository := re.search(r"/v2/(.+)/(?:manifests|blobs)/", url):
        fields.setdefault("scope", f"repository:{repository[1]}:pull")
    query = urlencode({key: fields[key] for key in ("service", "scope") if key in fields})
    try:
        with opened("GET", f"{realm}{'&' if '?' in realm else '?'}{query}", {}) as response:
            body = json.loads(response.read(_MAX_TOKEN))
        token = str(body.get("token") or body.get("access_token") or "")
    except (urllib.error.HTTPError, AttributeError, json.JSONDecodeError, UnicodeError):
        return ""
    except web.ERRORS as exc:
        service = urlsplit(realm).hostname
        raise OSError(f"its token service {service} failed: {web.said(exc).error}") from exc
    return token if token.isprintable() else ""


def probe(
    registry: Mapping[str, Any], proxies: Mapping[str, str], seconds: float
) -> dict[str, Any]:
    """Return {} if the runtime can use one of the registry's endpoints, otherwise "status" and "error".

    "works_with" is added if the registry works over "http", or with the CA in "ssl_cert_file".
    """

    def ping(endpoint: Mapping[str, Any]) -> Answer | None:
        parts = urlsplit(endpoint["url"])
        root = re.sub(r"/v2/.*", "/v2", parts.path)
        ask = web.asking(opener(endpoint, proxies, seconds))
        answer = ask("GET", f"{parts.scheme}://{parts.netloc}{root}/")
        # Accept a 403 or 404 from a mirror that is below a path or needs credentials. containerd never requests the API
        # root, so such a mirror can work without serving it.
        opaque = root != "/v2" or endpoint.get("credentials")
        usable = answer.status in _REACHED or (opaque and answer.status in (403, 404))
        return None if usable else answer

    listed = endpoints(registry)
    if not listed:
        return {
            "status": None,
            "error": "the container runtime has no usable endpoint for this registry",
        }
    failures = _until_one_works(ping, listed)
    for endpoint, answer in zip(listed, failures):
        error, ca = answer.error or "", proxies.get("ssl_cert_file")
        if UNTRUSTED in error:
            works = ca and not ping({**endpoint, "ca": [ca]})
            return {**answer._asdict(), **({"works_with": "ssl_cert_file"} if works else {})}
        # The errors that suggest a registry that speaks only plain HTTP. On the default ports only a refused connection
        # counts, because a broken TLS handshake there is more likely caused by a web filter.
        symptom = "SSL|handshake|EOF|reset" if re.search(r":\d+/", endpoint["url"]) else "refused"
        if endpoint["url"].startswith("https:") and re.search(symptom, error):
            url = endpoint["url"].replace("https:", "http:", 1)
            if not ping({**endpoint, "url": url}):
                return {**answer._asdict(), "works_with": "http", "url": endpoint["url"]}
    return failures[0]._asdict() if failures else {}


def _until_one_works(
    ping: Callable[[Mapping[str, Any]], Answer | None], listed: Sequence[Mapping[str, Any]]
) -> list[Answer]:
    """Ping the endpoints, and return [] as soon as one works, otherwise all failures.

    The attempts overlap, so that a mirror that hangs does not delay the others.
    """
    failures = {}
    for number, result in staggered(ping, listed, _HEAD_START_SECONDS):
        if result is None:
            return []
        failures[number] = result
    return [failures[number] for number in sorted(failures)]

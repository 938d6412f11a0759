# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A client for the API server of this host, with the administrator's credentials.

The workload test polls and sends one request per node, so starting kubectl for each would take most of its time. It
also needs HTTP status codes, to distinguish a rejection by an admission policy from a broken cluster.
"""

from __future__ import annotations

import http.client
import json
import socket
import time
from contextlib import closing
from typing import Any, Iterator
from urllib.parse import quote, urlsplit

from .._cluster.kubelet import credentials
from .._host import control_plane
from .._host.files import text

# The request timeout, which allows for an admission webhook's maximum of 30 seconds.
_TIMEOUT = 35.0
_PAGE = 500
_MAX_TEXT = 500
_POLICY_WORDS = ("is forbidden", "denied the request", "denied request")
# Errors to retry. The API server has separate etcd connections for each resource, and after a member restarts, the
# first write on each fails.
_TRANSIENT = (
    "rpc error: code = Unavailable",
    "etcdserver: leader changed",
    "etcdserver: request timed out,",
    "etcdserver: no leader",
    "etcdserver: server stopped",
)
_RETRIES = 3


class ApiError(Exception):
    """A request failed. `status` is the HTTP status, or None if there was no response."""

    def __init__(self, message: str, status: int | None = None) -> None:
        super().__init__(one_line(message))
        self.status = status


def one_line(message: object) -> str:
    """Return a message on one line, truncated and without a final period."""
    return " ".join(str(message).split())[:_MAX_TEXT].rstrip(".")


def is_policy(message: str) -> bool:
    """Return whether an error message is a rejection by admission control.

    This checks the text, because Events carry no HTTP status.
    """
    # Exclude RBAC denials, which also contain "is forbidden": a controller that lacks its permissions means that the
    # cluster is broken.
    return any(words in message for words in _POLICY_WORDS) and 'forbidden: User "' not in message


def describe(exc: Exception, timeout: float) -> str:
    """A network error in a few words."""
    if isinstance(exc, socket.timeout):
        return f"no response within {timeout:g} s"
    return one_line(getattr(exc, "strerror", None) or exc)


class Api:
    """A thread-safe API client, with one connection per request. All methods raise ApiError."""

    def __init__(self, kube_config_dir: str) -> None:
        path = f"{kube_config_dir}/admin.conf"
        manifest = text(f"{kube_config_dir}/{control_plane.API_SERVER}") or ""
        self._server = urlsplit(control_plane.api_server(manifest)).netloc
        try:
            self._context, self._headers = credentials(text(path) or "")
        except (OSError, ValueError) as exc:
            raise ApiError(f"cannot load the credentials in {path}: {exc}") from exc

    def request(self, method: str, path: str, body: Any = None, timeout: float = _TIMEOUT) -> Any:
        """Send a request, retrying transient etcd errors. Return the decoded JSON, or {} if it is not JSON."""
        retries = 0
        while True:
            try:
                return self._send(method, path, body, timeout)
            except ApiError as exc:
                # A conflict on a retry means that the failed attempt did create the object.
                if retries and (method, exc.status) == ("POST", 409):
                    return self.request("GET", f"{path}/{body['metadata']['name']}", None, timeout)
                if retries == _RETRIES or not any(each in str(exc) for each in _TRANSIENT):
                    raise
            retries += 1
            time.sleep(1)

    def _send(self, method: str, path: str, body: Any, timeout: float) -> Any:
        headers = {**self._headers, "Content-Type": "application/json", "User-Agent": "k8n-verify"}
        connection = http.client.HTTPSConnection(
            self._server, timeout=timeout, context=self._context
        )
        try:
            with closing(connection):
                connection.request(
                    method, path, None if body is None else json.dumps(body), headers
                )
                response = connection.getresponse()
                content = response.read().decode("utf-8", "replace")
        except (OSError, http.client.HTTPException) as exc:
            raise ApiError(describe(exc, timeout)) from exc
        try:
            decoded = json.loads(content)
        except ValueError:
            decoded = {}
        if response.status >= 300:
            raise ApiError(decoded.get("message") or content or response.reason, response.status)
        return decoded

    def items(self, path: str, query: str = "") -> Iterator[Any]:
        """All items of a list, fetched page by page."""
        token = ""
        while True:
            page = self.request("GET", f"{path}?limit={_PAGE}&continue={token}&{query}")
            yield from page.get("items") or ()
            token = quote(page.get("metadata", {}).get("continue") or "", safe="")
            if not token:
                return

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Probe web servers as Kubespray's download clients would, without downloading anything."""

from __future__ import annotations

import contextlib
import functools
import http.client
import socket
import ssl
import threading
import time
import urllib.error
import urllib.request
from typing import Any, Callable, Mapping, NamedTuple
from urllib.parse import urlsplit

from . import no_proxy
from .asked import RATE_LIMITED, Answer, Ask
from .staggered import staggered

# The exceptions that opening or reading a URL can raise.
ERRORS = (OSError, http.client.HTTPException, ValueError)
Open = Callable[[str, str, Mapping[str, str]], Any]

_TRANSIENT = (408, RATE_LIMITED, 500, 502, 503, 504)
_WAIT_SECONDS, _MAX_WAIT_SECONDS = 0.25, 2.0
# How long to wait for a response when imitating get_url and the container runtime. The latter is longer, because
# containerd has no timeout, and a pull-through cache may have to fetch a manifest first.
GET_URL_SECONDS, RUNTIME_SECONDS = 10.0, 20.0
# How long to wait for a connection before also trying the server's next IP address, as Go does. get_url tries the next
# address too, but only after its timeout.
_FALLBACK_SECONDS = 0.3
_CONTEXT_LOCK = threading.Lock()


class Behavior(NamedTuple):
    """The settings with which a probe imitates one of Kubespray's download clients, such as get_url or containerd.

    `go` selects Go's rules for no_proxy and certificates. `ca` has files to trust besides the system's CAs. `client`
    has the client certificate and key files. `retries` is the number of retries after a transient HTTP error.
    `response_seconds` is the timeout once the server has accepted the connection.
    """

    go: bool = False
    ca: tuple[str, ...] = ()
    client: tuple[str, ...] = ()
    retries: int = 0
    response_seconds: float = 0.0


_PLAIN = Behavior()


def get_url(proxies: Mapping[str, str]) -> Behavior:
    """Return the behavior of Ansible's get_url with Kubespray's proxy_env."""
    return Behavior(
        ca=tuple(filter(None, [proxies.get("ssl_cert_file")])),
        retries=3,
        response_seconds=GET_URL_SECONDS,
    )


class RedirectError(OSError):
    """The server to which a request was redirected cannot be reached."""


# The duration of each DNS lookup so far. downloads.py extends its deadline if lookups are slow.
lookup_seconds = [0.0]
# For each connection, the time at which the imitated client (get_url or the container runtime) would stop waiting for a
# response. downloads.py extends its deadline accordingly.
response_deadlines = [0.0]


@functools.lru_cache(maxsize=None)
def _addresses(host: str) -> list[str]:
    began = time.monotonic()
    found = socket.getaddrinfo(host, None, 0, socket.SOCK_STREAM)
    lookup_seconds.append(time.monotonic() - began)
    return [str(each[4][0]) for each in found]


def _connect(
    response_seconds: float, server: tuple[str, int], seconds: float, *_source: Any
) -> socket.socket:
    def attempt(address: str) -> socket.socket | OSError:
        try:
            return socket.create_connection((address, server[1]), seconds)
        except OSError as exc:
            return exc

    errors = []
    for _number, result in staggered(attempt, _addresses(server[0]), _FALLBACK_SECONDS):
        if not isinstance(result, OSError):
            result.settimeout(max(seconds, response_seconds))
            response_deadlines.append(time.monotonic() + response_seconds)
            return result
        errors.append(result)
    raise errors[-1]


class _ResolvedOnce(urllib.request.HTTPSHandler, urllib.request.HTTPHandler):
    """A urllib handler that resolves each host name only once.

    If the first DNS server is down, each lookup takes seconds. A container runtime avoids repeating it too, by reusing
    connections.
    """

    def __init__(self, context: ssl.SSLContext, response_seconds: float) -> None:
        super().__init__(context=context)
        self._connect = functools.partial(_connect, response_seconds)

    def do_open(self, http_class: Any, req: Any, **options: Any) -> Any:
        def connection(*given: Any, **named: Any) -> Any:
            made = http_class(*given, **named)
            made._create_connection = self._connect
            return made

        return super().do_open(connection, req, **options)


class _Redirected(urllib.request.HTTPRedirectHandler):
    """Keep the method on a redirect. Before Python 3.13, a HEAD becomes a GET, which downloads the whole file."""

    def redirect_request(self, req: urllib.request.Request, *others: Any) -> Any:
        asked = super().redirect_request(req, *others)
        if asked is not None:
            asked.method = req.get_method()
            # Drop the proxy's credentials, because the redirect may lead to a server that is reached without the proxy.
            asked.remove_header("Proxy-authorization")
        return asked

    def http_error_302(self, req: Any, fp: Any, code: int, msg: str, headers: Any) -> Any:
        try:
            return super().http_error_302(req, fp, code, msg, headers)
        except urllib.error.URLError as exc:
            if isinstance(exc, urllib.error.HTTPError) or not (
                server := urlsplit(headers["Location"] or "").hostname
            ):
                raise
            raise RedirectError(
                f"it redirects to {server}, which failed: {said(exc).error}"
            ) from exc

    http_error_301 = http_error_303 = http_error_307 = http_error_302

    def http_error_308(self, req: Any, fp: Any, _code: int, *others: Any) -> Any:
        """Handle 308 like 307, because Python follows it only from 3.11 on."""
        return self.http_error_307(req, fp, 307, *others)


class _Proxied(urllib.request.ProxyHandler):
    """Applies no_proxy to each request, since a redirect can lead to another host."""

    def __init__(self, proxies: Mapping[str, str], go: bool) -> None:
        schemes = [each for each in ("http", "https") if proxies.get(f"{each}_proxy")]
        super().__init__({each: proxies[f"{each}_proxy"] for each in schemes})
        self._no_proxy, self._go = proxies.get("no_proxy", ""), go

    def proxy_open(self, req: urllib.request.Request, *others: Any) -> Any:
        if self._go:
            direct = no_proxy.bypassed(req.full_url, self._no_proxy)
        else:
            # typeshed does not declare this function.
            bypass = urllib.request.proxy_bypass_environment  # type: ignore[attr-defined]
            direct = bypass(req.host, {"no": self._no_proxy})
        return None if direct else super().proxy_open(req, *others)


# Cached, because loading the system's CAs costs more CPU time than a request.
@functools.lru_cache(maxsize=None)
def _context(verify: bool, behavior: Behavior) -> ssl.SSLContext:
    context = ssl.create_default_context() if verify else ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if not verify:
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    elif behavior.go:
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        # VERIFY_X509_PARTIAL_CHAIN, which has no name before Python 3.10.
        context.verify_flags |= 0x80000
        if ssl.HAS_NEVER_CHECK_COMMON_NAME:
            context.hostname_checks_common_name = False
    # Ignore a CA or client certificate file that cannot be loaded. The TLS handshake then fails, and that is reported.
    for path in behavior.ca:
        with contextlib.suppress(OSError):
            context.load_verify_locations(path)
    if behavior.client:
        with contextlib.suppress(OSError):
            context.load_cert_chain(behavior.client[0], behavior.client[-1] or None, "")
    return context


def opener(
    proxies: Mapping[str, str], seconds: float, verify: bool, behavior: Behavior = _PLAIN
) -> Open:
    """Return a function that opens (method, URL, headers) and raises ERRORS. `seconds` is the timeout per step.

    `proxies` may have http_proxy, https_proxy and no_proxy. `verify` enables certificate verification.
    """
    with _CONTEXT_LOCK:
        context = _context(verify, behavior)
    director = urllib.request.build_opener(
        _Proxied(proxies, behavior.go),
        _ResolvedOnce(context, behavior.response_seconds),
        _Redirected,
    )

    def once(method: str, url: str, headers: Mapping[str, str]) -> Any:
        request = urllib.request.Request(url, method=method, headers={"User-Agent": "k8n.cluster"})
        for name, value in headers.items():
            # Do not forward Authorization: a registry redirects to object storage, which rejects the registry's token.
            add = request.add_unredirected_header if name == "Authorization" else request.add_header
            add(name, value)
        return director.open(request, timeout=seconds)

    def opened(method: str, url: str, headers: Mapping[str, str]) -> Any:
        for attempt in range(behavior.retries):
            try:
                return once(method, url, headers)
            except urllib.error.HTTPError as exc:
                if exc.code not in _TRANSIENT:
                    raise
                exc.close()
                after = exc.headers.get("Retry-After", "")
            wait = float(after) if after.isdecimal() else _WAIT_SECONDS * 2**attempt
            time.sleep(min(wait, _MAX_WAIT_SECONDS))
        return once(method, url, headers)

    return opened


def client(
    proxies: Mapping[str, str], seconds: float, verify: bool, behavior: Behavior = _PLAIN
) -> Ask:
    """Return a function that requests (method, URL) and returns an Answer. Arguments as for opener()."""
    return asking(opener(proxies, seconds, verify, behavior))


def asking(opened: Open) -> Ask:
    """Turn an opener into a function that returns only the status or the error."""

    def ask(method: str, url: str) -> Answer:
        try:
            with opened(method, url, {"Range": "bytes=0-0"} if method == "GET" else {}) as answer:
                return Answer(int(answer.status), None)
        except ERRORS as exc:
            return said(exc)

    return ask


def said(exc: Exception) -> Answer:
    """Convert one of ERRORS into an Answer."""
    if isinstance(exc, urllib.error.HTTPError):
        return Answer(exc.code, None)
    reason = getattr(exc, "reason", None) or exc
    text = getattr(reason, "strerror", None) or str(reason)
    return Answer(None, text or type(reason).__name__)

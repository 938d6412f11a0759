# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import http.server
import os
import socket
import ssl
import threading
import time

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host import downloads, web


class _Server(http.server.ThreadingHTTPServer):
    """An HTTP server. `asked` lists the requests; `statuses` maps method and path to a status (default 200)."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.asked = []
        self.statuses = {}
        self.address = f"http://127.0.0.1:{self.server_port}"


class _Handler(http.server.BaseHTTPRequestHandler):
    server: _Server

    def do_HEAD(self):
        self._answer()

    def do_GET(self):
        self._answer()

    def _answer(self):
        self.server.asked.append((self.command, self.path, self.headers.get("Range")))
        status = self.server.statuses.get((self.command, self.path), 200)
        self.send_response(status)
        if status == 308:
            self.send_header("Location", "/there")
        self.end_headers()

    def log_message(self, *_arguments):
        pass


@pytest.fixture
def server():
    """A local web server."""
    with _Server() as web:
        threading.Thread(target=web.serve_forever, daemon=True).start()
        yield web
        web.shutdown()


@pytest.fixture
def closed():
    """The address of a closed port."""
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{probe.getsockname()[1]}"


MACHINE = os.uname().machine


def collect(urls=(), **wants):
    asked = [{"url": url, "machines": ["pdp11", MACHINE]} for url in urls]
    found = downloads.collect({"urls": asked, **wants})
    assert found.pop("machine") == MACHINE
    return found


def test_urls_for_other_architectures_are_not_requested(server):
    asked = [
        {"url": f"{server.address}/other", "machines": ["pdp11"]},
        {"url": f"{server.address}/own", "machines": [MACHINE]},
    ]

    assert downloads.collect({"urls": asked})["failed"] == []
    assert [path for _method, path, _range in server.asked] == ["/own"]


def test_reachable_download_url_and_registry_are_not_reported_as_failed(server):
    found = collect(urls=[f"{server.address}/kubelet"], registries=[{"host": server.address[7:]}])

    assert found == {"failed": [], "failed_registries": [], "proxies": []}
    assert sorted(server.asked) == [("GET", "/v2/", "bytes=0-0"), ("HEAD", "/kubelet", None)]


def test_no_http_request_is_made_if_there_are_no_download_urls(monkeypatch):
    monkeypatch.setattr(web, "opener", lambda *_arguments: pytest.fail("it asked"))

    assert collect(urls=[]) == {"failed": [], "failed_registries": [], "proxies": []}


@pytest.mark.parametrize("status", [403, 405])
def test_download_probe_falls_back_to_a_one_byte_get_if_head_is_refused(server, status):
    server.statuses["HEAD", "/x"] = status

    assert collect(urls=[f"{server.address}/x"])["failed"] == []
    assert server.asked == [("HEAD", "/x", None), ("GET", "/x", "bytes=0-0")]


def test_error_status_is_reported_also_after_a_redirect(server):
    server.statuses.update(
        {("HEAD", "/x"): 404, ("GET", "/x"): 404, ("HEAD", "/y"): 308, ("HEAD", "/there"): 500}
    )
    urls = [f"{server.address}/{path}" for path in "xy"]

    assert collect(urls=urls)["failed"] == [
        {"url": urls[0], "status": 404, "error": None},
        {"url": urls[1], "status": 500, "error": None},
    ]


def test_refused_connection_and_invalid_urls_are_reported(closed):
    found = collect(urls=[f"http://{closed}/x", "http://[bad/x", "no-url"])

    assert [(each["status"], each["error"]) for each in found["failed"]] == [
        (None, "Connection refused"),
        (None, "Invalid IPv6 URL"),
        (None, "unknown url type: 'no-url'"),
    ]


@pytest.mark.parametrize(("status", "failed"), [(401, False), (404, True), (500, True)])
def test_registry_is_reachable_on_http_401_but_not_on_404_or_500(server, status, failed):
    server.statuses["GET", "/v2/"] = status
    found = collect(registries=[{"host": server.address[7:], "mirrors": []}])

    assert bool(found["failed_registries"]) is failed


def test_registry_is_reachable_if_one_of_its_mirrors_responds(server, closed):
    found = collect(
        registries=[{"host": closed, "mirrors": [f"http://{closed}", f"{server.address}/v2/proxy"]}]
    )

    assert found["failed_registries"] == []
    assert server.asked == [("GET", "/v2/", "bytes=0-0")]


def test_unreachable_registry_is_reported(closed):
    assert collect(registries=[{"host": closed}])["failed_registries"] == [
        {"host": closed, "status": None, "error": "Connection refused"}
    ]


@pytest.mark.parametrize(("verify", "mode"), [(True, ssl.CERT_REQUIRED), (False, ssl.CERT_NONE)])
def test_tls_certificates_are_verified_only_if_verification_is_enabled(monkeypatch, verify, mode):
    contexts = []

    class Handler(web._ResolvedOnce):
        def __init__(self, context, response_seconds):
            contexts.append(context)
            super().__init__(context, response_seconds)

    monkeypatch.setattr(web, "_ResolvedOnce", Handler)
    web.client({}, 1.0, verify)

    assert {(context.verify_mode, context.check_hostname) for context in contexts} == {
        (mode, verify)
    }


def test_download_probe_uses_the_configured_http_proxy(server):
    found = collect(urls=["http://mirror.invalid/x"], proxies={"http_proxy": server.address})

    assert found == {"failed": [], "failed_registries": [], "proxies": [server.address]}
    assert server.asked == [("HEAD", "http://mirror.invalid/x", None)]


def test_address_listed_in_no_proxy_bypasses_the_proxy(server, closed):
    proxies = {"http_proxy": f"http://{closed}", "no_proxy": "example.org,127.0.0.1"}

    assert collect(urls=[f"{server.address}/x"], proxies=proxies)["failed"] == []


def test_proxy_in_the_hosts_environment_is_ignored(server, closed, monkeypatch):
    monkeypatch.setenv("http_proxy", f"http://{closed}")

    assert collect(urls=[f"{server.address}/x"])["failed"] == []


def test_proxy_password_is_removed_from_the_probe_result(closed):
    proxies = {
        "http_proxy": f"http://me:s3cret@{closed}",
        "HTTPS_PROXY": "http://me:s3cret@host:bad",
    }
    found = collect(
        urls=["http://mirror.invalid/x", "https://mirror.invalid/x"],
        registries=[{"host": "mirror.invalid"}],
        proxies=proxies,
    )

    assert len(found["failed"]) == 2
    assert "s3cret" not in str(found)
    assert found["proxies"] == [f"http://{closed}", "http://host:bad"]


def test_url_that_is_still_pending_at_the_overall_deadline_is_reported_as_failed(
    server, monkeypatch
):
    monkeypatch.setattr(downloads, "_SECONDS_ALL", 2.0)
    monkeypatch.setattr(downloads, "_SECONDS_EXTRA", 0.0)
    monkeypatch.setattr(downloads, "_SECONDS_EACH", 60.0)
    with socket.socket() as silent:
        silent.bind(("127.0.0.1", 0))
        silent.listen()
        url = f"http://127.0.0.1:{silent.getsockname()[1]}/x"
        started = time.monotonic()
        found = collect(urls=[url, f"{server.address}/x"])

    assert found["failed"] == [{"url": url, "status": None, "error": "no answer after 2 s"}]
    assert time.monotonic() - started < 30


def test_unresponsive_server_times_out(monkeypatch):
    monkeypatch.setattr(downloads, "_SECONDS_EACH", 0.3)
    monkeypatch.setattr(web, "GET_URL_SECONDS", 0.3)
    with socket.socket() as silent:
        silent.bind(("127.0.0.1", 0))
        silent.listen()
        url = f"http://127.0.0.1:{silent.getsockname()[1]}/x"

        assert collect(urls=[url])["failed"] == [{"url": url, "status": None, "error": "timed out"}]


def test_slow_response_may_exceed_the_connect_timeout_as_with_get_url(server, monkeypatch):
    answer = _Handler._answer
    monkeypatch.setattr(_Handler, "_answer", lambda self: time.sleep(1) or answer(self))
    monkeypatch.setattr(downloads, "_SECONDS_EACH", 0.3)
    assert collect(urls=[f"{server.address}/x"])["failed"] == []


def test_url_is_reachable_if_its_ipv6_addresses_hang_but_its_ipv4_address_responds(
    server, monkeypatch
):
    """Simulate an IPv6 route that drops packets."""
    connect, done = socket.create_connection, threading.Event()

    def connection(where, seconds):
        if where[0] != "127.0.0.1":
            done.wait()
            raise OSError
        return connect(where, seconds)

    monkeypatch.setattr(socket, "create_connection", connection)
    monkeypatch.setattr(
        web, "_addresses", lambda _host: ["2001:db8::1", "2001:db8::2", "127.0.0.1"]
    )
    found = collect(urls=[f"{server.address}/x"])
    done.set()
    assert found["failed"] == []

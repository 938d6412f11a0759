# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the mirror check against a complete offline mirror, from which items are removed or altered."""

from __future__ import annotations

import hashlib
import http.server
import json
import threading

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host import mirror


class _Server(http.server.ThreadingHTTPServer):
    """An HTTP server. `place` maps each URL path to its content."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.place = dict(WHOLE)


class _Handler(http.server.BaseHTTPRequestHandler):
    server: _Server

    def do_HEAD(self):
        self._answer(False)

    def do_GET(self):
        self._answer(True)

    def _answer(self, whole):
        body = self.server.place.get(self.path)
        self.send_response(404 if body is None else 200)
        self.send_header("Content-Length", str(len(body or b"")))
        self.end_headers()
        if whole and body:
            self.wfile.write(body)

    def log_message(self, *_arguments):
        pass


def sha(body):
    return f"sha256:{hashlib.sha256(body).hexdigest()}"


def image(place, name, architecture):
    """Add the blobs of a two-layer image to `place`, and return its manifest."""
    base = f"/v2/{name}"
    config = json.dumps({"architecture": architecture, "of": name}).encode()
    layers = [f"{name} {architecture} {number}".encode() for number in range(2)]
    for blob in (config, *layers):
        place[f"{base}/blobs/{sha(blob)}"] = blob
    parts = [{"digest": sha(layer), "size": len(layer)} for layer in layers]
    return json.dumps({"config": {"digest": sha(config)}, "layers": parts}).encode()


def whole_place():
    """Return the content of a complete mirror, by path."""
    place = {"/kubelet": b"kubelet" * 9, "/etcd.tar.gz": b"etcd" * 9}
    place["/v2/pause/manifests/3.10"] = image(place, "pause", "amd64")
    manifests = []
    for architecture in ("amd64", "arm64"):
        body = image(place, "coredns/coredns", architecture)
        place[f"/v2/coredns/coredns/manifests/{sha(body)}"] = body
        platform = {"os": "linux", "architecture": architecture}
        manifests.append({"digest": sha(body), "platform": platform})
    place["/v2/coredns/coredns/manifests/v1"] = json.dumps({"manifests": manifests}).encode()
    return place


WHOLE = whole_place()


@pytest.fixture
def server():
    with _Server() as web:
        threading.Thread(target=web.serve_forever, daemon=True).start()
        yield web
        web.shutdown()


def look(server, architectures=("amd64",)):
    """Run the mirror check. Return a (name, error or HTTP status) pair for each file or image that failed."""
    host = f"127.0.0.1:{server.server_port}"
    tags = {"pause:3.10": ["amd64"], "coredns/coredns:v1": architectures}
    found = mirror.collect(
        {
            "files": [
                {"name": f"http://{host}{path}", "checksum": sha(WHOLE[path])}
                for path in ("/kubelet", "/etcd.tar.gz")
            ],
            "images": [
                {
                    "name": f"{host}/{name}",
                    "registry": {"host": host, "mirrors": [f"http://{host}"]},
                    "digest": sha(WHOLE[f"/v2/{name.replace(':', '/manifests/')}"]),
                    "architectures": wanted,
                }
                for name, wanted in tags.items()
            ],
            "proxies": {},
            "verify_certificates": True,
        }
    )
    return [
        (each["name"].partition(host)[2], each["error"] or each["status"])
        for each in found["files"] + found["images"]
    ]


def test_mirror_with_all_files_and_images_has_no_errors(server):
    assert look(server, ["amd64", "arm64"]) == []


@pytest.mark.parametrize("path", WHOLE)
def test_any_file_manifest_or_layer_missing_from_the_mirror_is_reported(server, path):
    del server.place[path]
    name = path.replace("/v2", "", 1).partition("/manifests/")[0].partition("/blobs/")[0]
    (found,) = look(server, ["amd64", "arm64"])
    assert found[0].startswith(name)
    blob = path.partition("/blobs/")[2]
    layer = blob and not WHOLE[path].startswith(b"{")
    assert found[1] == (f"its layer {blob} is missing (status 404)" if layer else 404)


@pytest.mark.parametrize("path", ["/kubelet", "/etcd.tar.gz"])
def test_truncated_file_is_reported(server, path):
    half = WHOLE[path][:9]
    server.place[path] = half
    assert look(server) == [(path, f"9 bytes with {sha(half)}, expected {sha(WHOLE[path])}")]


def test_image_with_another_digest_is_reported(server):
    name = "/v2/pause/manifests/3.10"
    server.place[name] = other = image(server.place, "pause", "arm64")
    assert look(server) == [
        ("/pause:3.10", f"its digest is {sha(other)}, expected {sha(WHOLE[name])}")
    ]


def test_truncated_layer_is_reported(server):
    path = next(path for path, body in WHOLE.items() if body == b"pause amd64 1")
    server.place[path] = b"pause"
    layer = path.rpartition("/")[2]
    assert look(server) == [("/pause:3.10", f"its layer {layer} has 5 bytes, expected 13")]


def test_missing_architecture_is_reported(server):
    assert look(server, ["s390x"]) == [("/coredns/coredns:v1", "there is no image for linux/s390x")]


@pytest.mark.parametrize(
    "body",
    [b"<html>Please log in</html>", b"[]", b'"pause"', b'{"config": 1}', b'{"manifests": [1]}'],
)
def test_response_that_is_not_a_manifest_is_reported(server, body, monkeypatch):
    """The error is attributed to that image, and the other images are still checked."""
    monkeypatch.setitem(WHOLE, "/v2/pause/manifests/3.10", body)
    server.place["/v2/pause/manifests/3.10"] = body
    del server.place["/v2/coredns/coredns/manifests/v1"]
    assert look(server) == [
        ("/pause:3.10", "the registry's response is not an image manifest"),
        ("/coredns/coredns:v1", 404),
    ]


def test_password_echoed_by_a_proxy_is_masked():
    class Proxy(http.server.BaseHTTPRequestHandler):
        def do_CONNECT(self):
            self.send_response_only(407, "wrong: s3cret")
            self.end_headers()

        def log_message(self, *_arguments):
            pass

    with http.server.HTTPServer(("127.0.0.1", 0), Proxy) as proxy:
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        file = {"name": "https://mirror.invalid/x", "checksum": "sha256:1"}
        wants = {"files": [file], "images": [], "verify_certificates": True}
        address = f"http://me:s3cret@127.0.0.1:{proxy.server_port}"
        found = mirror.collect({**wants, "proxies": {"https_proxy": address}})
        proxy.shutdown()
    assert [each["error"] for each in found["files"]] == [
        "Tunnel connection failed: 407 wrong: ***"
    ]


def test_unreachable_mirror_is_reported(server):
    server.shutdown()
    server.server_close()
    assert {why for _name, why in look(server)} == {"Connection refused"}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A mock of the public download servers under their real names, inside the lab's network. Nothing is forwarded."""

from __future__ import annotations

import hashlib
import json
import re
import ssl
import subprocess
import threading
from contextlib import contextmanager
from functools import partial
from http.server import ThreadingHTTPServer
from io import BytesIO
from urllib.parse import parse_qs, urlsplit

from _servers import Quiet

FILE_SERVERS = ("github.com", "dl.k8s.io", "get.helm.sh", "storage.googleapis.com")
REALMS = {
    "quay.io": "quay.io/v2/auth",
    "ghcr.io": "ghcr.io/token",
    "registry-1.docker.io": "auth.docker.io/token",
}
FILE_STORAGE, IMAGE_STORAGE = "files.cdn.example.org", "images.cdn.example.org"
NAMES = (*FILE_SERVERS, *REALMS, "auth.docker.io", "registry.k8s.io", FILE_STORAGE, IMAGE_STORAGE)
_OCI = "application/vnd.oci.image."
_OBJECT = re.compile(r"/v2/([\w/-]+)/(manifests|blobs)/(\w[\w.:-]*)")


def authority(folder):
    """Return the path of the mock servers' CA certificate, creating the CA on the first call.

    The CA is never recreated, because hosts that are restored from a checkpoint still trust it.
    """
    if not (folder / "server.pem").exists():
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        names = ",".join(f"DNS:{name}" for name in NAMES)
        for name, options in (
            ("ca", "-addext keyUsage=critical,keyCertSign"),
            (
                "server",
                f"-CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName={names}",
            ),
        ):
            request = f"req -x509 -newkey rsa:2048 -nodes -days 3650 -subj /CN=lab-{name} {options}"
            subprocess.run(
                ["openssl", *request.split(), "-keyout", f"{name}.key", "-out", f"{name}.pem"],
                cwd=folder, check=True, capture_output=True,
            )  # fmt: skip
    return folder / "ca.pem"


@contextmanager
def serve(address, files, storage, keys):
    """Serve over HTTPS. `files` has one directory per server name; `storage` is the lab registry's storage."""
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(authority(keys).with_name("server.pem"), keys / "server.key")
    with _Server((address, 443), partial(_Handler, directory=str(files))) as server:
        server.storage, server.indexes = storage / "docker/registry/v2", {}
        server.socket = tls.wrap_socket(
            server.socket, server_side=True, do_handshake_on_connect=False
        )
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()


def _digest(content):
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


class _Server(ThreadingHTTPServer):
    request_queue_size = 128

    def blob(self, digest):
        if digest in self.indexes:
            return self.indexes[digest]
        name = digest.removeprefix("sha256:")
        return (self.storage / "blobs/sha256" / name[:2] / name / "data").read_bytes()

    def index(self, repository, tag):
        """Return a multi-platform index for the tag, in which arm64 and amd64 point to the same image."""
        link = self.storage / "repositories" / repository / "_manifests/tags" / tag / "current/link"
        content = self.blob(link.read_text())
        if "manifests" not in json.loads(content):
            image = {
                "mediaType": _media_type(content),
                "digest": _digest(content),
                "size": len(content),
            }
            images = [
                {**image, "platform": {"os": "linux", "architecture": each}}
                for each in ("arm64", "amd64")
            ]
            content = json.dumps(
                {"schemaVersion": 2, "mediaType": f"{_OCI}index.v1+json", "manifests": images}
            ).encode()
            self.indexes[_digest(content)] = content
        return content


def _media_type(manifest):
    return json.loads(manifest).get("mediaType", f"{_OCI}manifest.v1+json")


class _Handler(Quiet):
    def send_head(self):
        host = self.headers["Host"].partition(":")[0]
        if host == FILE_STORAGE:
            return super().send_head()
        try:
            status, headers, body = self._answer(host, urlsplit(self.path))
        except FileNotFoundError:
            status, headers, body = 404, {}, b""
        self.send_response(status)
        for header in {**headers, "Content-Length": len(body)}.items():
            self.send_header(*header)
        self.end_headers()
        return BytesIO(body)

    def _answer(self, host, url):
        if host in FILE_SERVERS:
            return 302, {"Location": f"https://{FILE_STORAGE}/{host}{url.path}"}, b""
        if host + url.path in REALMS.values():
            return (
                200,
                {},
                json.dumps({"token": parse_qs(url.query).get("scope", ["none"])[0]}).encode(),
            )
        wanted, token = _OBJECT.fullmatch(url.path), self.headers["Authorization"]
        scope = f"repository:{wanted[1]}:pull" if wanted else "none"
        if host in REALMS and token != f"Bearer {scope}":
            return (
                401,
                {"WWW-Authenticate": f'Bearer realm="https://{REALMS[host]}",service="{host}"'},
                b"",
            )
        if host == IMAGE_STORAGE and token:
            return 400, {}, b""
        if not wanted:
            return 200 if url.path == "/v2/" else 404, {}, b""
        repository, kind, name = wanted.groups()
        if host == "registry.k8s.io" or (kind == "blobs" and host != IMAGE_STORAGE):
            return 307, {"Location": f"https://{IMAGE_STORAGE}{url.path}"}, b""
        if kind == "blobs":
            return 200, {}, self.server.blob(name)
        body = self.server.blob(name) if ":" in name else self.server.index(repository, name)
        return (
            200,
            {"Content-Type": _media_type(body), "Docker-Content-Digest": _digest(body)},
            body,
        )

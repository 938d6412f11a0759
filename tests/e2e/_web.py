# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A mock of the internet that redirects the public URLs used by curl and skopeo to local servers."""

from __future__ import annotations

import functools
import ssl
import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import ThreadingHTTPServer
from pathlib import Path

from _servers import Quiet

REGISTRIES = ("registry.k8s.io", "docker.io", "quay.io", "ghcr.io")


@contextmanager
def web(files: Path, registry: str, home: Path) -> Iterator[None]:
    """Serve `files`, which has one directory per host name, to programs that run with `home` as HOME.

    `registry` is the HOST:PORT of a running plain-HTTP registry that has the images without their registry prefix.
    """
    key, certificate = home / "key.pem", home / "certificate.pem"
    subprocess.run(
        [
            "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=web",
            "-keyout", str(key), "-out", str(certificate),
        ],
        check=True, capture_output=True,
    )  # fmt: skip
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)
    handler = functools.partial(_ByHost, directory=str(files))
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        (home / ".curlrc").write_text(
            f'connect-to = "::127.0.0.1:{server.server_port}"\ninsecure\n', encoding="utf-8"
        )
        registries = home / ".config" / "containers" / "registries.conf"
        registries.parent.mkdir(parents=True, exist_ok=True)
        registries.write_text(
            "".join(
                f'[[registry]]\nprefix = "{name}"\nlocation = "{registry}"\ninsecure = true\n'
                for name in REGISTRIES
            ),
            encoding="utf-8",
        )
        try:
            yield
        finally:
            server.shutdown()


class _ByHost(Quiet):
    """Serves each request from the directory named after its Host header."""

    def translate_path(self, path: str) -> str:
        return super().translate_path(f"/{self.headers['Host'].partition(':')[0]}{path}")

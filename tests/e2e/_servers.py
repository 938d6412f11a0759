# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The servers for air-gapped lab hosts: a web server, a registry and a DNS server."""

from __future__ import annotations

import functools
import os
import signal
import subprocess
import tempfile
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import yaml
from _programs import BuildError

STARTS_WITHIN = 60


class Quiet(SimpleHTTPRequestHandler):
    def log_message(self, format: str, *args: object) -> None:
        """Suppress the request log."""


@contextmanager
def files(root: Path, address: str, port: int) -> Iterator[None]:
    """Serve the directory `root` over HTTP on this address and port."""
    handler = functools.partial(Quiet, directory=str(root))
    with ThreadingHTTPServer((address, port), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()


@contextmanager
def registry(program: Path, storage: Path, address: str, port: int) -> Iterator[None]:
    """Run the registry on this address and port. Raises BuildError if it does not respond."""
    config = {
        "version": 0.1,
        "log": {"level": "error", "accesslog": {"disabled": True}},
        "storage": {"filesystem": {"rootdirectory": str(storage)}},
        "http": {"addr": f"{address}:{port}"},
    }
    with tempfile.TemporaryDirectory() as scratch:
        path, log = Path(scratch) / "registry.yml", Path(scratch) / "log"
        path.write_text(yaml.safe_dump(config), encoding="utf-8")
        with log.open("wb") as said:
            process = subprocess.Popen(
                [str(program), "serve", str(path)],
                stdout=said,
                stderr=said,
                stdin=subprocess.DEVNULL,
            )
        try:
            _wait(process, f"http://{address}:{port}/v2/", log)
            yield
        finally:
            process.terminate()
            process.wait()


@contextmanager
def dns(address, names=()):
    """Run a DNS server at `address` that resolves `names` to that same address, and answers others with NXDOMAIN."""
    with tempfile.TemporaryDirectory() as scratch:
        pid_file = Path(scratch) / "pid"
        # No separate wait is needed: the dnsmasq command returns only once its daemon is listening.
        subprocess.run(
            [
                "dnsmasq", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--address=/#/",
                "--bind-interfaces", f"--listen-address={address}", f"--pid-file={pid_file}",
                *(f"--host-record={name},{address}" for name in names),
            ],
            check=True,
        )  # fmt: skip
        try:
            yield
        finally:
            os.kill(int(pid_file.read_text()), signal.SIGKILL)


def _wait(process: subprocess.Popen[bytes], url: str, log: Path) -> None:
    until = time.monotonic() + STARTS_WITHIN
    while process.poll() is None and time.monotonic() < until:
        try:
            with urllib.request.urlopen(url, timeout=5):
                return
        except (urllib.error.URLError, OSError):
            time.sleep(0.1)
    raise BuildError(f"The registry does not answer at {url}:\n{log.read_text()[-2000:]}")

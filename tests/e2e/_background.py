# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Background activity during a playbook run: polling clients, and simulated firmware that restarts hosts."""

from __future__ import annotations

import contextlib
import http.client
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from _cluster import LabCluster
from _lab import podman

# A command that speeds up the next shutdown: by default, systemd waits 90 s for containers that ignore SIGTERM. The
# setting is written to /run, so it is gone after the reboot.
QUICK_SHUTDOWN = (
    "sudo mkdir -p /run/systemd/system.conf.d && printf '[Manager]\\nDefaultTimeoutStopSec=10s\\n' "
    "| sudo tee /run/systemd/system.conf.d/e2e.conf && sudo systemctl daemon-reload"
)


@contextlib.contextmanager
def repeated(action: Callable[[], object]) -> Iterator[list[object]]:
    """Call `action` twice a second in a background thread, and collect its return values."""
    stop, results = threading.Event(), []

    def loop() -> None:
        while not stop.wait(0.5):
            results.append(action())

    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(loop)
        try:
            yield results
        finally:
            stop.set()
            running.result()


class Firmware:
    """Simulates firmware by powering rebooted lab hosts back on.

    A lab host is a container, which just exits on reboot. The host named by `broken` is left powered off.
    """

    def __init__(self, cluster: LabCluster, broken: str) -> None:
        self.cluster, self.broken = cluster, broken
        self.started: list[str] = []
        self.inits = {host: self._init(host) for host in cluster.hosts}

    def _init(self, host: str) -> Path:
        name = f"k8n-{self.cluster.name}-{host}"
        return Path("/proc", podman("inspect", "-f", "{{.State.Pid}}", name))

    def poll(self) -> None:
        for host in self.cluster.hosts:
            if host != self.broken and not self.inits[host].exists():
                podman("wait", f"k8n-{self.cluster.name}-{host}")
                # Call `lab off` only to remove the host's old network link. The command then fails because the
                # container has already exited, so ignore the error.
                with contextlib.suppress(subprocess.CalledProcessError):
                    self.cluster.lab("off", host)
                subprocess.run(
                    ["ss", "-K", "dst", self.cluster.hosts[host]], capture_output=True, check=False
                )
                self.cluster.on(host)
                self.inits[host] = self._init(host)
                self.started.append(host)


def failure(connection: http.client.HTTPConnection, path: str) -> str:
    """Send one GET request. Return "" if it succeeds, otherwise a description of the failure."""
    with contextlib.closing(connection):
        try:
            connection.request("GET", path)
            outcome = str(connection.getresponse().status)
        except (OSError, http.client.HTTPException) as exc:
            outcome = repr(exc)
    return "" if outcome == "200" else f"{time.strftime('%X')} {connection.host}: {outcome}"

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run the echo server of _peer_agent.py in the test pod's network namespace.

The server keeps running after the Ansible task ends, and exits when the pod does.
"""

from __future__ import annotations

import os
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Iterable
from weakref import WeakSet

from .._peer_agent import Echo
from . import pod
from .clients import STREAM_BYTES
from .objects import PORT

_NOBODY = 65534


class StreamEcho(Echo):
    """Echoes a whole TCP stream that starts with the nonce, not only single messages."""

    def __init__(self, nonce: bytes) -> None:
        super().__init__(nonce)
        self._accepted: WeakSet[socket.socket] = WeakSet()

    def _answer(self, number: int) -> None:
        connection = self._served[number][0]
        data = connection.recv(65536)
        if not data or not (connection in self._accepted or data.startswith(self._nonce)):
            self._drop(number)
            return
        self._accepted.add(connection)
        # Buffer the whole stream, so that a client that does not read cannot stall the others.
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 4 * STREAM_BYTES)
        connection.sendall(data)


def start(pid: int, addresses: Iterable[str], nonce: bytes, lifetime: float) -> None:
    """Listen on the pod's addresses for at most lifetime seconds. Raises PodError."""
    with ThreadPoolExecutor(1) as thread:
        echo = thread.submit(_bind, pid, addresses, nonce).result()
    child = os.fork()
    if child:
        os.waitpid(child, 0)
        return
    try:
        # Detach before the task returns, so that closing the SSH session neither waits for the listener nor kills it.
        os.setsid()
        null = os.open(os.devnull, os.O_RDWR)
        for number in (0, 1, 2):
            os.dup2(null, number)
        if not os.fork():
            _serve(echo, pid, lifetime)
    finally:
        os._exit(0)


def _bind(pid: int, addresses: Iterable[str], nonce: bytes) -> Echo:
    pod.enter(pid)
    echo = StreamEcho(nonce)
    for address in addresses:
        for protocol in ("tcp", "udp"):
            result = echo.listen(protocol, address, PORT)[0]
            if result != "listening":
                raise pod.PodError(f"cannot listen on {address}, {protocol} port {PORT}: {result}")
    return echo


def _serve(echo: Echo, pid: int, lifetime: float) -> None:
    # Open the pod process's stat file before dropping root, since /proc may hide other users' processes. Reading it
    # fails once the process exits, even if its PID is reused, which tells this server to stop.
    process = os.open(f"/proc/{pid}/stat", os.O_RDONLY)
    os.chdir("/")
    os.setgroups([])
    os.setgid(_NOBODY)
    os.setuid(_NOBODY)
    echo.start()
    deadline = time.monotonic() + lifetime
    while time.monotonic() < deadline and os.pread(process, 1, 0):
        time.sleep(0.5)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run a function in a forked process, so that it can be killed after a timeout.

The system resolver and the user database have no timeout, and a thread that blocks in them cannot be stopped.
"""

from __future__ import annotations

import json
import os
import select
import signal
import time
from collections.abc import Callable
from typing import Any, NoReturn


class ChildError(Exception):
    """The child process returned no result."""


class ChildTimeoutError(ChildError):
    """The child process timed out and was killed."""


class Child:
    """A function call that runs in a child process. Call result() exactly once: it also kills the process."""

    def __init__(self, call: Callable[[], Any]) -> None:
        """Start `call`, which must return a JSON-serializable value."""
        self._started = time.monotonic()
        self._reader, writer = os.pipe()
        self._pid = os.fork()
        if self._pid == 0:
            _run(call, writer)
        os.close(writer)

    def result(self, timeout: float) -> Any:
        """Wait for the result until `timeout` seconds after the call started.

        Raises ChildTimeoutError on timeout, and ChildError if the child exited without a result.
        """
        try:
            text = self._read(self._started + timeout)
        finally:
            os.close(self._reader)
            os.kill(self._pid, signal.SIGKILL)
            os.waitpid(self._pid, 0)
        if not text:
            raise ChildError("the child process exited without a result")
        return json.loads(text)

    def _read(self, deadline: float) -> bytes:
        text = b""
        while True:
            left = max(0.0, deadline - time.monotonic())
            if not select.select([self._reader], [], [], left)[0]:
                raise ChildTimeoutError("the child process timed out")
            chunk = os.read(self._reader, 65536)
            if not chunk:
                return text
            text += chunk


def _run(call: Callable[[], Any], writer: int) -> NoReturn:
    """Run `call` in the forked child, write its result to `writer` as JSON, and exit without returning."""
    try:
        text = json.dumps(call()).encode()
        while text:
            text = text[os.write(writer, text) :]
    finally:
        os._exit(0)

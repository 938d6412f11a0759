# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Capture a command's output, with limits on time and size."""

from __future__ import annotations

import contextlib
import os
import select
import subprocess
import time
from typing import Sequence

from .._commands import RETRY_FACTOR, CommandTimeoutError


def output(argv: Sequence[str], timeout: float, limit: int = 1 << 20) -> str | None:
    """The output of a read-only command; timeout is in seconds, limit in bytes.

    None if the command is missing, fails or prints more than the limit: partial output would be taken for the whole.
    After a timeout it is retried with a longer one. Raises CommandTimeoutError if that expires too.
    """
    for seconds in (timeout, timeout * RETRY_FACTOR):
        with contextlib.suppress(subprocess.TimeoutExpired, TimeoutError):
            return _attempt(argv, seconds, limit)
    raise CommandTimeoutError(" ".join(argv), timeout)


def _attempt(argv: Sequence[str], timeout: float, limit: int) -> str | None:
    try:
        # Use subprocess, because AnsibleModule.run_command has neither a timeout nor an output limit.
        process = subprocess.Popen(  # pylint: disable=ansible-bad-function
            list(argv),
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
        )
    except OSError:
        return None
    with process:
        if process.stdout is None:
            raise ValueError("the process must have been started with a pipe")
        deadline = time.monotonic() + timeout
        try:
            text = _read(process.stdout.fileno(), deadline, limit)
            if text is None or process.wait(max(0.0, deadline - time.monotonic())) != 0:
                return None
        finally:
            process.kill()
    return text.decode("utf-8", "replace")


def _read(reader: int, deadline: float, limit: int) -> bytes | None:
    text = b""
    while len(text) <= limit:
        left = max(0.0, deadline - time.monotonic())
        if not select.select([reader], [], [], left)[0]:
            raise TimeoutError
        chunk = os.read(reader, 65536)
        if not chunk:
            return text
        text += chunk
    return None

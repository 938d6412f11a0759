# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run commands and stat calls with a timeout, returning results in the format of Ansible's modules."""

from __future__ import annotations

import os
import stat
import subprocess
from typing import Any, Mapping

_MAX_OUTPUT = 65536
# The timeout of a retry, as a multiple of the first timeout.
RETRY_FACTOR = 4
_TIMEOUT_RC, _STILL_RUNNING = 124, "the command was still running after"


class CommandTimeoutError(Exception):
    """A read-only command timed out twice. `command` is shown to the user; `timeout` is the first limit."""

    def __init__(self, command: str, timeout: float) -> None:
        super().__init__(
            f"'{command}' did not finish in {timeout:g} s, nor in {timeout * RETRY_FACTOR:g} s when retried"
        )


def run(request: Mapping[str, Any], timeout: float, most: int = _MAX_OUTPUT) -> dict[str, Any]:
    """Run one request, of kind "stat" (with a path) or "command" (with an argv), and return its result.

    `timeout` is in seconds. At most `most` bytes of stdout and of stderr are kept.
    """
    if request["kind"] == "stat":
        return {"changed": False, "stat": _stat(request["path"])}
    return {"changed": False, "cmd": request["argv"], **_command(request["argv"], timeout, most)}


def run_read_only(
    request: Mapping[str, Any],
    timeout: float,
    most: int = _MAX_OUTPUT,
    retry_timeout: float | None = None,
) -> dict[str, Any]:
    """Like run(), but retry once after a timeout. Never use it for a command that changes anything.

    The retry gets retry_timeout seconds, by default RETRY_FACTOR times timeout. Test the result with timed_out().
    """
    result = run(request, timeout, most)
    if not timed_out(result):
        return result
    return run(request, timeout * RETRY_FACTOR if retry_timeout is None else retry_timeout, most)


def timed_out(result: Mapping[str, Any]) -> bool:
    """Whether the command was killed at its time limit, as opposed to exiting with 124 itself."""
    return result.get("rc") == _TIMEOUT_RC and str(result["stderr"]).startswith(_STILL_RUNNING)


def _stat(path: str) -> dict[str, Any]:
    try:
        found = os.lstat(path)
    except OSError:
        return {"exists": False}
    return {
        "exists": True,
        "isdir": stat.S_ISDIR(found.st_mode),
        "isreg": stat.S_ISREG(found.st_mode),
        "islnk": stat.S_ISLNK(found.st_mode),
        "size": found.st_size,
    }


def _command(argv: list[str], timeout: float, most: int) -> dict[str, Any]:
    try:
        # Use subprocess, because AnsibleModule.run_command has no timeout.
        done = subprocess.run(  # pylint: disable=ansible-bad-function
            argv,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=timeout,
            check=False,
        )
    except subprocess.TimeoutExpired:
        return {
            "rc": _TIMEOUT_RC,
            "stdout": "",
            "stderr": f"{_STILL_RUNNING} {timeout:g} seconds",
        }
    except OSError as exc:
        return {"rc": exc.errno or 1, "stdout": "", "stderr": str(exc)}
    return {
        "rc": done.returncode,
        "stdout": _text(done.stdout[:most]),
        "stderr": _text(done.stderr[:most]),
    }


def _text(output: bytes) -> str:
    """Decode output and strip trailing newlines, as Ansible's command module does."""
    return output.decode("utf-8", "replace").rstrip("\r\n")

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Start the collector process on this host, as root if possible."""

from __future__ import annotations

import contextlib
import json
import signal
import subprocess
import sys
from typing import TYPE_CHECKING, Any, Mapping, cast

from .._sudo_run import PROMPT, clean, sudo_with
from . import boot
from .failures import CRASH, TIMEOUT

if TYPE_CHECKING:
    from typing import Sequence

    # For type checking only: collect is slow to load, and only the child process needs it.
    from .collect import Answer

# If one sudo call takes longer than this, the collectors run as the SSH user, to avoid another slow call.
_QUICK_SUDO_SECONDS = 5.0
# Timeout for all collectors, including the startup of sudo and Python.
_SECONDS = 55.0
_MOST_ANSWER = 2**18
_COLLECT = f"{boot.PACKAGE}.collect"
# The command that starts the collector process. Its code and arguments are sent on standard input, because other users
# can read a command line.
_PYTHON = (sys.executable or "python3", *boot.OPTIONS)


class LaunchError(Exception):
    """The collector process returned no result."""


def launch(
    wants: Mapping[str, Any],
    sudo: Mapping[str, Any],
    password: str | None,
    program: bytes,
    command: Sequence[str] = ("sudo",),
) -> Answer:
    """Run collect() in a new process: as root if sudo works and is fast, otherwise as the SSH user.

    `sudo` is the result of the sudo check, `password` the password that it used, and `command` sudo with its options.
    If no process returns a result, "failed" has the reason under the key "".
    """
    request = boot.opening(program) + boot.rest(program, _COLLECT, wants)
    reason = ""
    for argv, first in _launch_methods(sudo, password, command):
        try:
            return _run([*argv, *_PYTHON], first + request, password)
        except LaunchError as exc:
            reason = str(exc)
            # After a crash or timeout, do not retry as the SSH user: that attempt's permission errors would hide the
            # real cause.
            if reason.startswith((CRASH, TIMEOUT)):
                break
    return {"root": False, "container": None, "found": {}, "failed": {"": reason}}


def _launch_methods(
    sudo: Mapping[str, Any], password: str | None, command: Sequence[str]
) -> Sequence[tuple[Sequence[str], bytes]]:
    """Return the ways to start the process, best first, each as (command prefix, stdin prefix)."""
    as_login: tuple[Sequence[str], bytes] = ((), b"")
    status = sudo["status"]
    if status == "passwordless" and sudo["seconds"]["median"] <= _QUICK_SUDO_SECONDS:
        return (sudo_with(command, ["-n"]), b""), as_login
    # The status prompt_unknown (sudo accepts the password, but shows a prompt that Ansible does not recognize) is fine
    # here, because the password is sent without waiting for a prompt.
    if (
        status in ("password_ok", "prompt_unknown")
        and sudo["seconds"]["median"] <= _QUICK_SUDO_SECONDS
    ):
        asking = sudo_with(command, ["-S", "-p", PROMPT])
        return (asking, f"{password}\n".encode()), as_login
    return (as_login,)


def _run(argv: Sequence[str], text: bytes, password: str | None) -> Answer:
    try:
        # Use subprocess, because AnsibleModule.run_command has no timeout.
        process = subprocess.Popen(  # pylint: disable=ansible-bad-function
            argv,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            start_new_session=True,
        )
    except OSError as exc:
        raise LaunchError(f"cannot execute {argv[0]}: {exc.strerror}") from exc
    try:
        answer, complaint = process.communicate(text, _SECONDS)
    except subprocess.TimeoutExpired as exc:
        # The kill is denied once sudo has become root. sudo then exits when the collector process reaches its own
        # timeout.
        with contextlib.suppress(PermissionError):
            process.kill()
        raise LaunchError(f"{TIMEOUT}the collectors did not finish in {_SECONDS:g} s") from exc
    try:
        result = json.loads(answer[:_MOST_ANSWER])
    except (ValueError, RecursionError):
        said = clean(complaint[-2000:], password).splitlines() or ["no output"]
        if process.returncode == -signal.SIGALRM:
            raise LaunchError(f"{TIMEOUT}the collectors did not finish") from None
        if b"Traceback (most recent call last)" in complaint and _COLLECT.encode() in complaint:
            raise LaunchError(f"{CRASH}{said[-1]}") from None
        raise LaunchError(f"{said[-1]} (exit status {process.returncode})") from None
    if not isinstance(result, dict):
        raise LaunchError("the probe output is not a JSON object")
    return cast("Answer", result)

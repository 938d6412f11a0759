# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run sudo once, with limits on time and output."""

from __future__ import annotations

import contextlib
import fcntl
import os
import pty
import select
import subprocess
import termios
import time
from typing import NamedTuple, Protocol, Sequence

PROMPT = "k8n-cluster-password:"
_MAX_OUTPUT = 65536
_MAX_ASKED = 100
# How often to check whether sudo has exited, in case another process keeps its output pipe open.
_POLL_SECONDS = 0.2


class Attempt(NamedTuple):
    """One sudo run. `returncode` is None after a timeout, and `text` is the output.

    `asked` is the password prompt that sudo showed, which equals PROMPT if sudo honored the -p option.
    """

    returncode: int | None
    seconds: float
    text: str
    asked: str = PROMPT


class Sudo(Protocol):
    """A function that runs sudo: run_sudo, or a replay of recorded runs."""

    def __call__(self, password: str | None, timeout: float, tty: bool) -> Attempt:
        """Run `true` through sudo, for at most `timeout` seconds.

        Without a password, sudo must not prompt. Cached credentials are neither used nor invalidated. Raises OSError if
        sudo is missing or the user cannot execute it.
        """


def run_sudo(
    password: str | None, timeout: float, tty: bool, program: Sequence[str] = ("sudo",)
) -> Attempt:
    """Run `true` through sudo on this host; see Sudo. `program` is sudo with its configured options.

    The password is passed only on sudo's standard input.
    """
    ask = ["-n"] if password is None else ["-S", "-p", PROMPT]
    master, slave = pty.openpty() if tty else (-1, -1)
    started = time.monotonic()
    try:
        # Use subprocess, because AnsibleModule.run_command supports neither a timeout nor a terminal.
        process = subprocess.Popen(  # pylint: disable=ansible-bad-function
            [*sudo_with(program, ask), "true"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            # Detach from any terminal of Ansible's connection: the result must not depend on it, and a leftover sudo
            # must not keep the connection open.
            start_new_session=True,
            preexec_fn=(lambda: fcntl.ioctl(slave, termios.TIOCSCTTY, 0)) if tty else None,
            pass_fds=(slave,) if tty else (),
            env=dict(os.environ, LC_ALL="C"),
        )
        returncode, output = _communicate(process, password, started + timeout)
    finally:
        if tty:
            os.close(master)
            os.close(slave)
    seconds = time.monotonic() - started
    return Attempt(returncode, seconds, clean(output, password), asked(output, password))


def sudo_with(program: Sequence[str], options: Sequence[str]) -> list[str]:
    """Return the sudo command with -k (ignore cached credentials) and the additional `options`."""
    return [program[0], "-k", *program[1:], *options]


def asked(output: bytes, password: str | None) -> str:
    """Return the password prompt in sudo's output, or an empty string.

    If no line contains PROMPT, PAM used its own prompt, so take the first line that ends with a colon.
    """
    lines = [line.strip() for line in output.decode("utf-8", errors="replace").splitlines()]
    with_prompt = [line for line in lines if PROMPT in line]
    line = (with_prompt or [line for line in lines if line.endswith(":")] or [""])[0]
    line = "".join(filter(str.isprintable, line))[:_MAX_ASKED]
    return line.replace(password, "********") if password else line


def _communicate(
    process: subprocess.Popen[bytes], password: str | None, deadline: float
) -> tuple[int | None, bytes]:
    """Send the password, and read the output until sudo exits or the deadline passes."""
    if process.stdin is None or process.stdout is None:
        raise ValueError("the process must have been started with pipes")
    output = b""
    with process.stdout as stdout:
        # It is not an error if sudo exits without reading its input.
        with contextlib.suppress(BrokenPipeError), process.stdin as stdin:
            if password is not None:
                stdin.write(password.encode() + b"\n")
        while process.poll() is None or _ready(stdout.fileno(), 0.0):
            left = deadline - time.monotonic()
            if left <= 0:
                _give_up(process)
                return None, output
            if _ready(stdout.fileno(), min(left, _POLL_SECONDS)):
                chunk = os.read(stdout.fileno(), _MAX_OUTPUT)
                if not chunk:
                    break
                output = (output + chunk)[:_MAX_OUTPUT]
        try:
            return process.wait(max(0.0, deadline - time.monotonic())), output
        except subprocess.TimeoutExpired:
            _give_up(process)
            return None, output


def _ready(descriptor: int, timeout: float) -> bool:
    return bool(select.select([descriptor], [], [], timeout)[0])


def _give_up(process: subprocess.Popen[bytes]) -> None:
    """Kill sudo if possible. Once it has become root, the user cannot kill it.

    That is harmless: its pipes are closed, it has no terminal, and it exits by itself.
    """
    with contextlib.suppress(PermissionError):
        process.kill()


def clean(output: bytes, password: str | None) -> str:
    """Return sudo's output for display, without the prompt, the password and control characters."""
    text = output.decode("utf-8", errors="replace").replace(PROMPT, "")
    if password:
        text = text.replace(password, "********")
    lines = ("".join(filter(str.isprintable, line)).strip() for line in text.splitlines())
    return "\n".join(line for line in lines if line)

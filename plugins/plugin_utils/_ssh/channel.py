# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Open a byte channel to a remote command over the SSH connection that Ansible uses."""

from __future__ import annotations

import contextlib
import os
import select
import socket
import subprocess
import time
from collections.abc import Sequence
from typing import Any

from .latency import ChannelError

# Timeouts for opening the channel (which may need a new SSH login) and for each response.
_OPEN_SECONDS = 30.0
_ANSWER_SECONDS = 10.0
_END_SECONDS = 2.0
_CHECK_SECONDS = 10.0
_PATH_WORD = b"ControlPath="


def channel_command(connection: Any, remote: str = "exec cat") -> list[bytes] | None:
    """Return the ssh command line, as Ansible's ssh plugin builds it, that runs `remote` on the host.

    Return None if the host needs a password and no connection is open, because the channel cannot enter one.
    """
    if _needs_password(connection) and not is_open(connection):
        return None
    return _command(connection, "-T", "-o", "BatchMode=yes", _host(connection), remote)


def is_open(connection: Any) -> bool:
    """Return whether a persistent SSH connection to the host is open, so that a command needs no new login."""
    check = _command(connection, "-O", "check", _host(connection))
    paths = [word[len(_PATH_WORD) :].strip(b'"') for word in check if word.startswith(_PATH_WORD)]
    # Connect to the control socket directly, which saves starting `ssh -O check` for each host. A path with % tokens
    # still needs that command, because only ssh can expand them.
    if len(paths) == 1 and b"%" not in paths[0]:
        return _listens(paths[0])
    return _is_open(check)


def _host(connection: Any) -> str:
    """Return the host's address, and set connection.host as the ssh plugin does before it builds a command."""
    connection.host = connection.get_option("host") or connection._play_context.remote_addr
    return str(connection.host)


def _listens(path: bytes) -> bool:
    with socket.socket(socket.AF_UNIX) as probe:
        probe.settimeout(_CHECK_SECONDS)
        try:
            probe.connect(path)
        except OSError:
            return False
    return True


def _needs_password(connection: Any) -> bool:
    return bool(connection.get_option("password") or connection._play_context.password)


def _command(connection: Any, *words: str) -> list[bytes]:
    executable = connection.get_option("ssh_executable")
    command: list[bytes] = connection._build_command(executable, "ssh", *words)
    # With a password, ansible-core 2.18 and earlier prepend sshpass and open a pipe for it. Remove both.
    if command[0] == b"sshpass":
        for descriptor in connection.sshpass_pipe:
            os.close(descriptor)
        connection.sshpass_pipe = None
        command = command[command.index(os.fsencode(executable)) :]
    return command


def _is_open(check: Sequence[bytes]) -> bool:
    try:
        done = subprocess.run(
            check,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=_CHECK_SECONDS,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired):
        return False
    return done.returncode == 0


class Channel:
    """A subprocess with pipes to its stdin and stdout. Use it as a context manager."""

    def __init__(self, command: Sequence[bytes]) -> None:
        """Start the command. Raises ChannelError on failure."""
        try:
            self._process = subprocess.Popen(
                command,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=subprocess.DEVNULL,
                bufsize=0,
                # Detach from the terminal, so that ssh can never block on a prompt.
                start_new_session=True,
            )
        except OSError as exc:
            raise ChannelError(str(exc)) from exc
        self._deadline = time.monotonic() + _OPEN_SECONDS

    def __enter__(self) -> Channel:
        return self

    def __exit__(self, *_exc: object) -> None:
        for pipe in (self._process.stdin, self._process.stdout):
            if pipe:
                with contextlib.suppress(OSError):
                    pipe.close()
        try:
            self._process.wait(_END_SECONDS)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()

    def send(self, data: bytes) -> None:
        """Write all of `data`. Raises ChannelError if the channel is closed or stops accepting data."""
        stdin = self._process.stdin
        try:
            while stdin and data:
                if not select.select([], [stdin], [], _OPEN_SECONDS)[1]:
                    raise ChannelError("the host stopped reading from the channel")
                # Write at most PIPE_BUF bytes at a time: a writable pipe accepts that many without blocking.
                data = data[stdin.write(data[: select.PIPE_BUF]) :]
        except OSError as exc:
            raise ChannelError(str(exc)) from exc

    def receive(self) -> bytes:
        """Return the next bytes. Raises ChannelError on a timeout or if the channel is closed."""
        data = self._next(self._deadline)
        if not data:
            raise ChannelError("the channel was closed")
        self._deadline = time.monotonic() + _ANSWER_SECONDS
        return data

    def _next(self, deadline: float) -> bytes:
        """Return the next bytes, or b"" at end of file. Raises ChannelError after `deadline`."""
        stdout = self._process.stdout
        left = max(0.0, deadline - time.monotonic())
        if stdout is None or not select.select([stdout], [], [], left)[0]:
            raise ChannelError("no response was received on the channel")
        return os.read(stdout.fileno(), 65536)

    def receive_all(self, most: int, seconds: float) -> bytes:
        """Read until the other end closes the channel.

        Raises ChannelError after more than `most` bytes, or after `seconds`.
        """
        end = time.monotonic() + seconds
        parts: list[bytes] = []
        length = 0
        while length <= most:
            data = self._next(end)
            if not data:
                return b"".join(parts)
            parts.append(data)
            length += len(data)
        raise ChannelError(f"more than {most} bytes were received on the channel")

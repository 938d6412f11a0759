# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Start a network test agent on a host over SSH, send it commands, and stop it."""

from __future__ import annotations

import asyncio
import contextlib
import json
import shlex
import socket
import subprocess
import time
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._host.boot import OPTIONS

from . import answers
from .answers import AgentError

# Byte limits for one line from a host, and for output before the agent's greeting (such as a login banner).
_LONGEST_LINE = 1 << 20
_MOST_NOISE = 1 << 18
# How long to wait for the ssh processes to exit after the agents are closed.
_END_SECONDS = 2.0
_LOOK_SECONDS = 0.02


def remote_command(python: str, through_sudo: bool) -> str:
    """Return the shell command that starts the agent on a host. `python` is the path of the host's interpreter."""
    sudo = ("sudo", "-n", "--") if through_sudo else ()
    return "exec " + shlex.join([*sudo, python, *OPTIONS])


class Agent:
    """The SSH connection to the network test agent, a small Python program that runs on one host.

    Methods raise AgentError if no valid response arrives in time; the agent is then unusable.
    """

    def __init__(self, command: Sequence[bytes]) -> None:
        """Start the ssh process that runs the agent. Raises AgentError."""
        # Use separate socket pairs for ssh's stdin and stdout. With a single one, ssh's last output would be lost if it
        # exited with input still unread, and that output explains why it exited.
        try:
            self._input, stdin = socket.socketpair()
            self._output, stdout = socket.socketpair()
        except OSError as exc:
            raise AgentError(f"cannot start ssh: {exc.strerror}") from exc
        # asyncio returns this writer together with the reader of ssh's output. Nothing is written to it, but dropping
        # the reference would close the socket.
        self._writer: asyncio.StreamWriter | None = None
        self._input.setblocking(False)
        self._output.setblocking(False)
        with stdin, stdout:
            try:
                self.process = subprocess.Popen(
                    command,
                    stdin=stdin.fileno(),
                    stdout=stdout.fileno(),
                    # Merge stderr, which explains why an agent failed to start.
                    stderr=stdout.fileno(),
                    # Detach from the terminal, so that ssh can never block on a prompt.
                    start_new_session=True,
                )
            except OSError as exc:
                self.close()
                raise AgentError(f"cannot start ssh: {exc.strerror}") from exc

    async def greet(
        self, source: bytes, first: Mapping[str, Any], timeout: float
    ) -> answers.Greeting:
        """Send the agent its source code and its `first` command, and return the agent's greeting.

        The greeting is recognized among other login output because it repeats first["token"].
        """
        try:
            return await asyncio.wait_for(self._greet(source, first), timeout)
        except asyncio.TimeoutError as exc:
            raise AgentError(f"the network test agent did not start within {timeout:g} s") from exc
        except OSError as exc:
            raise AgentError(f"the network test agent did not start: {exc.strerror}") from exc

    async def _greet(self, source: bytes, first: Mapping[str, Any]) -> answers.Greeting:
        self._reader, self._writer = await asyncio.open_unix_connection(
            sock=self._output, limit=_LONGEST_LINE
        )
        await self._send(b"%d\n%s%s\n" % (len(source), source, json.dumps(first).encode()))
        token = json.dumps(first["token"]).encode()
        heard, said = 0, b""
        while heard < _MOST_NOISE:
            line = await self._line()
            if not line:
                raise AgentError(f"the network test agent did not start: {answers.shown(said)}")
            if token in line:
                # Skip any login output that precedes the JSON on the same line.
                return answers.greeting(answers.decode(line[max(line.find(b"{"), 0) :]))
            heard += len(line)
            said = line.strip() or said
        raise AgentError(f"the network test agent did not start: {answers.shown(said)}")

    async def ask(self, command: Mapping[str, Any], timeout: float) -> Mapping[str, Any]:
        """Send one command and return the response."""
        try:
            return await asyncio.wait_for(self._ask(command), timeout)
        except asyncio.TimeoutError as exc:
            raise AgentError(
                f"the network test agent did not answer within {timeout:.0f} s"
            ) from exc
        except OSError as exc:
            raise AgentError(f"the connection to the host was lost: {exc.strerror}") from exc

    async def _ask(self, command: Mapping[str, Any]) -> Mapping[str, Any]:
        await self._send(json.dumps(command).encode() + b"\n")
        line = await self._line()
        if not line:
            raise AgentError("the connection to the host was lost")
        return answers.decode(line)

    async def _send(self, data: bytes) -> None:
        # Ignore a write error. It means that ssh has exited, and the next read returns ssh's more useful error message.
        with contextlib.suppress(BrokenPipeError, ConnectionResetError):
            await asyncio.get_running_loop().sock_sendall(self._input, data)

    async def _line(self) -> bytes:
        """Return the next line, or b"" at end of file."""
        try:
            return await self._reader.readline()
        except ValueError as exc:
            raise AgentError("the host returned a line that is too long") from exc

    def close(self) -> None:
        """Close the sockets. The agent exits when its stdin reaches end of file."""
        self._input.close()
        if self._writer is None:
            self._output.close()
        else:
            self._writer.transport.abort()


async def end(agents: Iterable[Agent]) -> None:
    """Close the agents and wait for their ssh processes to exit, killing those that take too long."""
    processes = []
    for agent in agents:
        agent.close()
        processes.append(agent.process)
    deadline = time.monotonic() + _END_SECONDS
    while any(process.poll() is None for process in processes) and time.monotonic() < deadline:
        await asyncio.sleep(_LOOK_SECONDS)
    for process in processes:
        if process.poll() is None:
            with contextlib.suppress(ProcessLookupError):
                process.kill()
            process.wait()

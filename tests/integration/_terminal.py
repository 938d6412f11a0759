# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A pseudo-terminal with scripted input, for commands that behave differently on a terminal."""

from __future__ import annotations

import fcntl
import os
import pty
import select
import signal
import struct
import termios
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

import pyte

SECONDS = 600
SILENT_SECONDS = 5


@dataclass
class Ended:
    """A finished command: exit status, final screen with scrollback, and every bottom line seen while it ran."""

    code: int
    screen: list[str]
    bottoms: list[str] = field(default_factory=list)


def at_terminal(
    argv: Sequence[str],
    cwd: Path,
    answers: Sequence[tuple[str, str]] = (),
    env: Mapping[str, str] | None = None,
    columns: int = 90,
    seconds: float = SECONDS,
) -> Ended:
    """Run a command on a pseudo-terminal. Each item of `answers` is a prompt and the keys to type when it appears.

    Ansible discards input that arrives after it prints a prompt but before it starts reading. So an answer that ends
    with Return is typed again if the terminal stays silent in raw mode, which means that Ansible is still waiting.
    Ctrl-C is typed only once.
    """
    child, terminal = pty.fork()
    if child == 0:
        # Restore the default handling of SIGINT and SIGQUIT. If pytest runs as a background job, it inherits them as
        # ignored, and Ctrl-C would have no effect.
        signal.signal(signal.SIGINT, signal.SIG_DFL)
        signal.signal(signal.SIGQUIT, signal.SIG_DFL)
        os.chdir(cwd)
        os.execvpe(argv[0], list(argv), _environment(env))
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", 24, columns, 0, 0))
    screen = pyte.HistoryScreen(columns, 24, history=20000)
    stream = pyte.ByteStream(screen)
    waiting = list(answers)
    bottoms: list[str] = []
    again = ""
    heard = time.monotonic()
    until = heard + seconds
    while time.monotonic() < until:
        if select.select([terminal], [], [], 0.5)[0]:
            try:
                stream.feed(os.read(terminal, 65536))
            except OSError:
                break  # Linux raises EIO when the other end is closed.
            heard = time.monotonic()
        elif again and _reads_keys(terminal) and time.monotonic() - heard > SILENT_SECONDS:
            os.write(terminal, again.encode())
            heard = time.monotonic()
        now = [line.rstrip() for line in screen.display if line.strip()]
        if now and bottoms[-1:] != now[-1:]:
            bottoms.append(now[-1])
        if waiting and any(waiting[0][0] in line for line in now):
            answer = waiting.pop(0)[1]
            os.write(terminal, answer.encode())
            again = answer if answer.endswith("\r") else ""
    os.close(terminal)
    code = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    assert not waiting, f"never seen: {waiting[0][0]}"
    above = ["".join(line[column].data for column in range(columns)) for line in screen.history.top]
    shown = [line.rstrip() for line in (*above, *screen.display)]
    while shown and not shown[-1]:
        shown.pop()
    return Ended(code, shown, bottoms)


def _reads_keys(terminal: int) -> bool:
    """Return True if the command has turned off the terminal's canonical (line-buffered) mode."""
    return not termios.tcgetattr(terminal)[3] & termios.ICANON


def _environment(more: Mapping[str, str] | None) -> dict[str, str]:
    environment = {**os.environ, "TERM": "xterm", "ANSIBLE_NOCOLOR": "1", **(more or {})}
    if not more or "CI" not in more:
        environment.pop("CI", None)  # Hide the CI variable of the test run itself.
    return environment

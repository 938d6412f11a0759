# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Draw the live status line, and print all of Ansible's output above it."""

from __future__ import annotations

import os
import stat
import sys
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from .._ansible.terminal import unattended
from .last_screen import ROWS

# The refresh interval of the live status line.
_LIVE_SECONDS = 0.1
# The interval of status lines in a pipe or CI log. Some CI systems kill a job after ten minutes without output.
PLAIN_SECONDS = 30.0
_ERASE = "\r\x1b[K"


def is_live(stream: Any, environment: dict[str, str]) -> bool:
    """Return True if `stream` is an interactive terminal that can show a live status line."""
    return (
        not unattended(environment)
        and environment.get("TERM", "dumb") != "dumb"
        and bool(stream.isatty())
    )


class Screen:
    """Shows a status line at the bottom of the terminal, or prints one periodically without a terminal.

    It replaces Display.display, through which all of Ansible's output passes. It changes no terminal settings, so
    nothing has to be restored if the run is killed. It writes only under Display's lock, which Ansible holds while it
    forks and while it waits for input.
    """

    def __init__(
        self,
        display: Any,
        *,
        live: bool,
        line: Callable[[int | None], str],
        copy: Callable[[str], None],
        fold: Callable[[str], bool],
        tick: Callable[[], None],
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        """Store the callbacks that supply the status line and receive Ansible's output.

        `line(width)` returns the status line, with None as the width for a file. `copy(text)` receives everything that
        Ansible prints. If `fold(text)` returns True, that text is kept off the screen. `tick()` is called about once a
        second.
        """
        self._display = display
        self._original = display.display
        self._live = live
        self._line = line
        self._copy = copy
        self._fold = fold
        self._tick = tick
        self._clock = clock
        self._pid = os.getpid()
        self._shown = ""
        self.recent: deque[str] = deque(maxlen=ROWS)
        self._unseen = False
        self._printed = clock()
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._run, name="k8n progress", daemon=True)

    def start(self) -> None:
        """Intercept Display.display and start the drawing thread."""
        self._display.display = self._by_others
        self._thread.start()

    def stop(self) -> None:
        """Erase the status line and restore Display."""
        if self._stopped.is_set():
            return
        self._stopped.set()
        with self._display._lock:
            self._erase()
            del self._display.display
        self._thread.join(timeout=1)

    def say(self, text: str, color: str | None = None) -> None:
        """Print text above the status line."""
        with self._display._lock:
            self._erase()
            self._original(text, color=color)
            self.recent.extend(text.splitlines())
            self._printed = self._clock()

    def pause(self) -> None:
        """Erase the status line before a prompt or a child run. It reappears once the `line` callback returns text."""
        # Forget the recently printed lines: a prompt or a child run writes directly to the terminal, and may scroll
        # them out of view.
        self.recent.clear()
        with self._display._lock:
            self._erase()

    def _by_others(self, msg: str, *args: Any, **kwargs: Any) -> None:
        if os.getpid() != self._pid:
            # In a worker, Display forwards the message to the main process, which calls this method again.
            self._original(msg, *args, **kwargs)
            return
        with self._display._lock:
            if not self._unseen and not self._fold(msg):
                self._erase()
                self._original(msg, *args, **kwargs)
                self.recent.extend(msg.splitlines())
            self._copy(msg)

    @contextmanager
    def unseen(self) -> Iterator[None]:
        """Within this context, keep Ansible's output off the screen. The `copy` callback still receives it."""
        with self._display._lock:
            self._unseen = True
            try:
                yield
            finally:
                self._unseen = False

    def _erase(self) -> None:
        """Erase the status line until it is next drawn."""
        if self._shown:
            self._shown = ""
            self._write(_ERASE)

    def _write(self, text: str) -> None:
        try:
            sys.stdout.write(text)
            sys.stdout.flush()
        except (OSError, ValueError):
            # The terminal is gone. The run and its log continue.
            self._live = False

    def _run(self) -> None:
        ticked = self._clock()
        while not self._stopped.wait(_LIVE_SECONDS if self._live else 1.0):
            now = self._clock()
            with self._display._lock:
                if self._stopped.is_set():
                    return
                if now - ticked >= 1:
                    ticked = now
                    self._tick()
                # After the terminal is closed, the output continues in a file.
                self._live = self._live and not _is_file(sys.stdout)
                if self._live:
                    self._draw()
                elif now - self._printed >= PLAIN_SECONDS:
                    self._draw_plain()

    def _draw(self) -> None:
        """Redraw the status line if it has changed, or erase it if it is empty."""
        line = self._line(_columns())
        if not line:
            self._erase()
        elif line != self._shown:
            self._shown = line
            self._write(f"\r{line}\x1b[K")

    def _draw_plain(self) -> None:
        """Print the status as an ordinary line, for a pipe or file."""
        self._printed = self._clock()
        line = self._line(None)
        if line:
            self._original(line)
            self._write("")


def _is_file(stream: Any) -> bool:
    try:
        return stat.S_ISREG(os.fstat(stream.fileno()).st_mode)
    except (OSError, ValueError):
        return False


def _columns() -> int:
    try:
        return os.get_terminal_size(sys.stdout.fileno()).columns or 80
    except (OSError, ValueError):
        return 80

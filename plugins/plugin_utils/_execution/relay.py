# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A pseudo-terminal that connects a child ansible-playbook process to the user's terminal.

The child runs in its own session, so it has no controlling terminal for prompts such as Kubespray's
upgrade_node_confirm.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import select
import termios
import threading

from . import hangup, streams
from .processes import POLL_SECONDS

_LOCAL_MODES = 3
# The terminal flags that are copied from the child's pseudo-terminal to the user's terminal. ISIG is not copied, so
# that Ctrl-C always signals the parent Ansible run.
_MIRRORED = termios.ECHO | termios.ICANON
_CHUNK = 65536


class Relay:
    """Relays input, output, window size and echo mode between the user's terminal and a child's pseudo-terminal."""

    def __init__(self, keyboard: int, screen: int, has_input: bool) -> None:
        self._keyboard, self._screen = keyboard, screen
        self._master, self.terminal = os.openpty()
        self._mode = _MIRRORED
        self._connected = has_input
        with contextlib.suppress(OSError):
            self._resize()

    def pump(self, foreground: bool) -> bool:
        """Wait briefly for input or output, and relay it. Return whether the child process wrote anything."""
        listening = foreground and self._connected and not hangup.is_lost(self._keyboard)
        sources = [self._master, self._keyboard] if listening else [self._master]
        ready = select.select(sources, [], [], POLL_SECONDS)[0]
        output = b""
        try:
            output = os.read(self._master, _CHUNK) if self._master in ready else b""
            if listening:
                self._resize()
                # Set the mode before the prompt is printed, so that a password is never echoed.
                self._set_mode(termios.tcgetattr(self._master)[_LOCAL_MODES] & _MIRRORED)
            streams.write(self._screen, output.replace(b"\r\n", b"\n"))
            if self._keyboard in ready:
                streams.write(self._master, os.read(self._keyboard, _CHUNK))
        except (OSError, termios.error):
            self._connected = False
        return bool(output)

    def close(self) -> None:
        """Print the remaining output and restore the user's terminal."""
        while self.pump(foreground=False):
            pass
        with contextlib.suppress(termios.error):
            self._set_mode(_MIRRORED)

    def _resize(self) -> None:
        size = fcntl.ioctl(self._keyboard, termios.TIOCGWINSZ, bytes(8))
        fcntl.ioctl(self._master, termios.TIOCSWINSZ, size)

    def _set_mode(self, mode: int) -> None:
        if mode != self._mode:
            attributes = termios.tcgetattr(self._keyboard)
            attributes[_LOCAL_MODES] = attributes[_LOCAL_MODES] & ~_MIRRORED | mode
            termios.tcsetattr(self._keyboard, termios.TCSANOW, attributes)
            self._mode = mode


class Pipe:
    """Forwards a child run's output to this run's stdout or stderr pipe.

    If the program that reads that pipe exits, the child is not killed by a broken pipe.
    """

    def __init__(self, target: int) -> None:
        self._target, self._closed = target, threading.Event()
        self._source, self.inlet = os.pipe()
        self._thread = threading.Thread(target=self._copy)

    def start(self) -> None:
        self._thread.start()

    def close(self) -> None:
        """Forward the remaining output without waiting for EOF: a daemon of the child may keep the pipe open."""
        self._closed.set()
        self._thread.join()

    def _copy(self) -> None:
        while True:
            is_last = self._closed.is_set()
            if select.select([self._source], [], [], 0 if is_last else POLL_SECONDS)[0]:
                with contextlib.suppress(OSError):
                    streams.write(self._target, os.read(self._source, _CHUNK))
            elif is_last:
                return

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The full log of a run, in the format of Ansible's default callback."""

from __future__ import annotations

import os
import re
import time
from collections.abc import Callable
from contextlib import AbstractContextManager
from pathlib import Path
from typing import Any, TextIO

from .._files.state import git
from .._text.lines import printable
from .._text.mask import Mask

_STARS = 79


def folder(wanted: str | None, config_file: str | None) -> list[Path]:
    """Return the candidate log directories: `wanted` if set, else logs/ next to ansible.cfg, then ./logs."""
    if wanted:
        return [Path(wanted)]
    here = [Path(config_file).parent / "logs"] if config_file else []
    return [*here, Path.cwd() / "logs"]


def open_log(folders: list[Path], playbook: str, now: float) -> tuple[Path, TextIO]:
    """Create a log file in the first writable directory. Raises the last OSError if there is none.

    The directory gets mode 0700 and the file 0600, because task results can contain secrets.
    """
    stem = re.sub(r"[^\w.-]+", "_", Path(playbook).stem) or "playbook"
    name = f"{time.strftime('%Y-%m-%dT%H-%M-%S', time.localtime(now))}-{stem}"
    refused = OSError("no log directory is available")
    for path in folders:
        try:
            git.make_private(path)
            return _new_file(path, name)
        except OSError as exc:
            refused = exc
    raise refused


def reopen(path: Path) -> tuple[Path, TextIO]:
    """Open the parent run's log for appending. Raises OSError."""
    return path, os.fdopen(
        os.open(path, os.O_WRONLY | os.O_APPEND), "w", encoding="utf-8", errors="replace"
    )


def _new_file(path: Path, name: str) -> tuple[Path, TextIO]:
    for number in range(1, 1000):
        file = path / f"{name}{f'-{number}' if number > 1 else ''}.log"
        try:
            handle = os.open(file, os.O_WRONLY | os.O_APPEND | os.O_CREAT | os.O_EXCL, 0o600)
        except FileExistsError:
            continue  # another run started in the same second
        return file, os.fdopen(handle, "w", encoding="utf-8", errors="replace")
    raise FileExistsError(f"{path / name} already has a thousand numbered copies")


class Log:
    """An optional log file. After a write error it reports the error once and stops logging."""

    def __init__(self, stream: TextIO | None, on_error: Callable[[str], None]) -> None:
        self._stream = stream
        self._on_error = on_error

    def write(self, text: str) -> None:
        """Append the text, with its secrets masked, and a newline."""
        if self._stream:
            try:
                self._stream.write(f"{Mask()(text)}\n")
            except (OSError, ValueError) as exc:
                self._stop(exc)

    def flush(self) -> None:
        """Flush the buffer, so that other programs see the text."""
        if self._stream:
            try:
                self._stream.flush()
            except (OSError, ValueError) as exc:
                self._stop(exc)

    def close(self) -> None:
        self.flush()
        if self._stream:
            self._stream.close()
            self._stream = None

    def _stop(self, exc: Exception) -> None:
        self._stream = None
        self._on_error(f"The log is not complete: {exc}")


class LogDisplay:
    """A replacement Display that makes Ansible's default callback write to the log.

    Warnings and deprecations are passed to the real Display, which shows each once. While `echo` is set, log output is
    also shown on the screen.
    """

    def __init__(
        self,
        display: Any,
        log: Log,
        show: Callable[..., None],
        unseen: Callable[[], AbstractContextManager[None]],
    ) -> None:
        """`show` prints to the screen. `unseen` is a context in which Ansible's output goes only to the log."""
        self._real = display
        self._log = log
        self._show = show
        self._unseen = unseen
        self.echo = False

    def display(
        self,
        msg: str,
        color: str | None = None,
        stderr: bool = False,
        screen_only: bool = False,
        log_only: bool = False,
        newline: bool = True,
        caplevel: int | None = None,
    ) -> None:
        """Write `msg` to the log, and to the screen if `echo` is set. The signature is that of Display.display.

        Ansible sends its recap twice, with `screen_only` and with `log_only`; honoring both flags avoids duplicates.
        """
        # Strip control characters, because the log may be viewed in a terminal too.
        msg = printable(msg)
        if not screen_only:
            self._log.write(msg)
        if self.echo and not log_only:
            self._show(Mask()(msg), color=color)

    def banner(self, msg: str, color: str | None = None, cows: bool = True) -> None:
        """Like Display.banner, with the time appended."""
        stars = "*" * max(3, _STARS - len(msg))
        self.display(f"\n{msg} {stars} {time.strftime('%H:%M:%S')}", color=color)

    def _error(self, *arguments: Any, **options: Any) -> None:
        # ansible-core 2.19 and later print a failed task's error a second time through this method. Send that copy only
        # to the log.
        with self._unseen():
            self._real._error(*arguments, **options)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._real, name)

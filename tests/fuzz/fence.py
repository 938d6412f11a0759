# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A sandbox for fuzzing that keeps the code under test from having side effects on this machine."""

from __future__ import annotations

import contextlib
import os
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

_WRITES = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC | os.O_APPEND
# Audit events that modify the file system, each with the index of its path argument.
_CHANGES = {
    "os.mkdir": 0, "os.rename": 1, "os.remove": 0, "os.rmdir": 0, "os.symlink": 1, "os.link": 1, "os.chmod": 0,
    "os.chown": 0, "os.truncate": 0, "shutil.rmtree": 0,
}  # fmt: skip
_NEVER = frozenset({"subprocess.Popen", "os.system", "os.exec", "os.posix_spawn", "socket.connect"})


class OutsideTheFenceError(BaseException):
    """Raised if the fuzzed code has a forbidden side effect, such as a write outside its directory.

    It derives from BaseException, so that the fuzzed code cannot catch it as an input error.
    """


class _Fence:
    def __init__(self) -> None:
        self.inside: Path | None = None
        sys.addaudithook(self._look)

    def _look(self, event: str, arguments: tuple[Any, ...]) -> None:
        if self.inside is None:
            return
        if event in _NEVER:
            raise OutsideTheFenceError(f"{event} {arguments!r:.300}")
        path = None
        if event == "open" and isinstance(arguments[0], (str, bytes)):
            path = arguments[0] if (arguments[2] or 0) & _WRITES else None
        elif event in _CHANGES:
            path = arguments[_CHANGES[event]]
        if path is not None and not self._is_inside(os.fsdecode(path)):
            raise OutsideTheFenceError(f"{event} {path!r:.300}")

    def _is_inside(self, path: str) -> bool:
        # The sandbox directory itself counts as inside, because a mkdir of that existing directory changes nothing.
        return f"{os.path.realpath(path)}{os.sep}".startswith(f"{self.inside}{os.sep}")


_FENCE = _Fence()


@contextlib.contextmanager
def only_in(folder: Path) -> Iterator[None]:
    """Forbid subprocesses, network connections and writes outside `folder` during the block."""
    _FENCE.inside = folder.resolve()
    try:
        yield
    finally:
        _FENCE.inside = None

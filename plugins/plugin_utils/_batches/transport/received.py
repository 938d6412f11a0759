# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""What ansible-runner on another machine sends back: events, and at its end an archive.

ansible-runner itself would unpack whatever is in the archive, through links, too: that machine would decide what is
written where on this one.
"""

from __future__ import annotations

import base64
import io
import json
import zipfile
import zlib
from collections.abc import Callable, Iterable
from typing import IO, NamedTuple

from ..._text.outside import printable, show

# A hundred hosts leave a few MiB.
_MOST_BYTES = 2**28
# RuntimeError is also what zipfile says of an archive that it cannot read, and json of one list in another without end.
_UNREADABLE = (
    ValueError, TypeError, KeyError, AttributeError, RuntimeError, EOFError, zipfile.BadZipFile, zlib.error
)  # fmt: skip


class Received(NamedTuple):
    """The files of the archive by their name, and what was last said of the run's state."""

    files: dict[str, bytes]
    why: str


def receive(
    stream: IO[bytes],
    names: Iterable[str],
    at: Callable[[str], None],
    heard: Callable[[], None] = lambda: None,
) -> Received:
    """Read until the end, and take files of these names only; at is told each task that begins. Raises OSError."""
    files: dict[str, bytes] = {}
    why = "the connection was closed"
    while line := stream.readline(_MOST_BYTES):
        heard()
        try:
            said = json.loads(line)
            if "eof" in said:
                break
            if "zipfile" in said:
                files = _unpacked(stream, said["zipfile"], names)
            elif explained := said.get("job_explanation"):
                why = printable(explained)
            elif said.get("event") == "playbook_on_task_start":
                at(printable(said["event_data"].get("task", "")))
        except _UNREADABLE:
            text = line.decode("utf-8", "replace").strip()
            return Received(
                files, f"its output is truncated or not from ansible-runner, at {show(text)}"
            )
    return Received(files, why)


def _unpacked(stream: IO[bytes], size: int, names: Iterable[str]) -> dict[str, bytes]:
    if not 0 < size <= _MOST_BYTES:
        raise ValueError(size)
    # As base64, without a line break after it.
    packed = base64.b64decode(stream.read(-(-size // 3) * 4))
    with zipfile.ZipFile(io.BytesIO(packed)) as archive:
        found = {}
        for name in set(names).intersection(archive.namelist()):
            # The others have errors of their own, and ansible-runner uses none of them.
            if archive.getinfo(name).compress_type not in (
                zipfile.ZIP_STORED,
                zipfile.ZIP_DEFLATED,
            ):
                raise ValueError(name)
            with archive.open(name) as file:
                found[name] = file.read(_MOST_BYTES)
        return found

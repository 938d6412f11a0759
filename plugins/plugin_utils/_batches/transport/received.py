# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read the stream that a remote ansible-runner sends back: events, followed by a zip archive.

ansible-runner's own receiver unpacks the whole archive and follows links, which would let the remote machine write
anywhere on this one.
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

# The size limit for a line, archive or file from a runner. The results of a hundred hosts take a few MiB.
_MOST_BYTES = 2**28
# RuntimeError covers archives that zipfile cannot read, and JSON that is nested too deeply.
_UNREADABLE = (
    ValueError, TypeError, KeyError, AttributeError, RuntimeError, EOFError, zipfile.BadZipFile, zlib.error
)  # fmt: skip


class Received(NamedTuple):
    """The files that a runner sent back, by name, and in `why` the reason if its job ended abnormally."""

    files: dict[str, bytes]
    why: str


def receive(
    stream: IO[bytes],
    names: Iterable[str],
    at: Callable[[str], None],
    heard: Callable[[], None] = lambda: None,
) -> Received:
    """Read the stream to its end, and extract only the files in `names`. Raises OSError.

    `at` is called with the name of each task that starts, and `heard` for every line.
    """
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
    # The archive is base64-encoded, with no trailing newline.
    packed = base64.b64decode(stream.read(-(-size // 3) * 4))
    with zipfile.ZipFile(io.BytesIO(packed)) as archive:
        found = {}
        for name in set(names).intersection(archive.namelist()):
            # Accept only the compression methods that ansible-runner uses. Others could raise exceptions that
            # _UNREADABLE does not cover.
            if archive.getinfo(name).compress_type not in (
                zipfile.ZIP_STORED,
                zipfile.ZIP_DEFLATED,
            ):
                raise ValueError(name)
            with archive.open(name) as file:
                found[name] = file.read(_MOST_BYTES)
        return found

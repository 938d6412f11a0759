# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Fetch files and images into a folder, several at a time. What is there and whole stays as it is."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from pathlib import Path
from typing import Any, Protocol

_AT_ONCE = 6
_MOST_SAID = 300
# What skopeo writes before its words.
_LOGGED = re.compile(r"^time=\S+ level=\w+ msg=")


class FetchError(Exception):
    """Something is not there as it should be; the text says what, and why."""


class Item(Protocol):
    """A file or an image."""

    @property
    def name(self) -> str:
        """Its address or full name."""

    def record(self, folder: Path) -> dict[str, Any]:
        """What the manifest says of it; raises FetchError where it is not there, or not whole."""

    def fetch(self, folder: Path) -> None:
        """Bring it there, and go on where an earlier run ended. Raises FetchError."""


def missing(items: Iterable[Item], folder: Path) -> tuple[dict[str, dict[str, Any]], list[Item]]:
    """The records of what is there, and the items that are not."""
    listed = list(items)
    records = {}
    with ThreadPoolExecutor(_AT_ONCE) as pool:
        for item, record in zip(listed, pool.map(lambda each: _record(each, folder), listed)):
            if record:
                records[item.name] = record
    return records, [item for item in listed if item.name not in records]


def _record(item: Item, folder: Path) -> dict[str, Any] | None:
    try:
        return item.record(folder)
    except FetchError:
        return None


def fetch(
    items: Sequence[Item], folder: Path, say: Callable[[str], None]
) -> dict[str, dict[str, Any]]:
    """Fetch them, say each one that is done, and return their records. Raises FetchError with all that failed."""
    records, failed = {}, []
    with ThreadPoolExecutor(_AT_ONCE) as pool:
        running = {pool.submit(_fetched, item, folder): item for item in items}
        for number, done in enumerate(as_completed(running), 1):
            name = running[done].name
            try:
                records[name] = done.result()
                said = f"{records[name]['size'] / 1e6:,.1f} MB"
            except FetchError as exc:
                failed.append(f"{name}: {exc}")
                said = "FAILED"
            say(f"{number} of {len(items)}: {name} ({said})")
    if failed:
        raise FetchError("\n".join(failed))
    return records


def _fetched(item: Item, folder: Path) -> dict[str, Any]:
    item.fetch(folder)
    return item.record(folder)


def run(*command: str) -> str:
    """What a program prints; raises FetchError with its last words, or with how it gets onto this machine."""
    try:
        done = subprocess.run(
            command, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL
        )
    except OSError as exc:
        raise FetchError(
            f"{command[0]} cannot run on the control node ({exc.strerror}); install the package that provides it"
        ) from exc
    if done.returncode:
        last = (done.stderr.strip().splitlines() or [f"it exited with status {done.returncode}"])[
            -1
        ]
        raise FetchError(_LOGGED.sub("", last)[-_MOST_SAID:])
    return done.stdout

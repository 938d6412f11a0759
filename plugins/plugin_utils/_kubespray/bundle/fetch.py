# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Download files and images into a directory in parallel, skipping those that are already complete."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from pathlib import Path
from typing import Any, Protocol

_AT_ONCE = 6
_MAX_ERROR_LENGTH = 300
# The log prefix of skopeo's error messages.
_LOGGED = re.compile(r"^time=\S+ level=\w+ msg=")


class FetchError(Exception):
    """A file or image is missing, corrupt or cannot be downloaded. The message names it and the cause."""


class Item(Protocol):
    """A file or an image."""

    @property
    def name(self) -> str:
        """The file's URL without the scheme, or the image's full name."""

    def record(self, folder: Path) -> dict[str, Any]:
        """Return the item's manifest entry. Raises FetchError if the item is missing or incomplete."""

    def fetch(self, folder: Path) -> None:
        """Download the item, resuming an interrupted download if possible. Raises FetchError."""


def missing(items: Iterable[Item], folder: Path) -> tuple[dict[str, dict[str, Any]], list[Item]]:
    """Return the manifest entries of the items already in `folder`, and the list of missing items."""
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
    """Download the items, report progress through `say`, and return their manifest entries.

    Raises one FetchError that lists all failures.
    """
    records, failed = {}, []
    with ThreadPoolExecutor(_AT_ONCE) as pool:
        running = {pool.submit(_fetched, item, folder): item for item in items}
        for number, done in enumerate(as_completed(running), 1):
            name = running[done].name
            try:
                records[name] = done.result()
                status = f"{records[name]['size'] / 1e6:,.1f} MB"
            except FetchError as exc:
                failed.append(f"{name}: {exc}")
                status = "FAILED"
            say(f"{number} of {len(items)}: {name} ({status})")
    if failed:
        raise FetchError("\n".join(failed))
    return records


def _fetched(item: Item, folder: Path) -> dict[str, Any]:
    item.fetch(folder)
    return item.record(folder)


def run(*command: str) -> str:
    """Run a command and return its stdout. Raises FetchError with the last stderr line or an installation hint."""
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
        raise FetchError(_LOGGED.sub("", last)[-_MAX_ERROR_LENGTH:])
    return done.stdout

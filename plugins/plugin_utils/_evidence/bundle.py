# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Assemble the support bundle. Only the files named here are read, so keys and kubeconfigs never get into it."""

from __future__ import annotations

import io
import json
import os
import tarfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from .._files.state.store import DIRECTORY
from .._kubespray.settings import disclosure
from .._kubespray.settings.chosen import Chosen
from .._text.secrets import HIDDEN

# settings.json is left out, because it has digests of secrets. The bundle has the current settings instead.
_STATE = ("deployed", "hosts", "maintain", "operation", "plan", "plan-result", "restore", "steps")
_MOST_BYTES = 8 * 2**20


def as_json(value: object) -> str:
    return json.dumps(value, indent=2, sort_keys=True, default=str, ensure_ascii=False) + "\n"


def settings(chosen: Chosen, hosts: Sequence[str]) -> dict[str, Any]:
    """Return the variables that the user has set, each with its distinct values and their hosts."""
    found: dict[str, dict[str, list[str]]] = {}
    for host in hosts:
        for name in {*chosen.digests[host], *chosen.secret_names(host)}:
            value = disclosure.value(chosen, host, name) or HIDDEN
            found.setdefault(name, {}).setdefault(value, []).append(host)
    return found


def files(
    directory: Path | None, reports: Path, logs: Sequence[Path], own_log: str
) -> Iterator[tuple[str, str]]:
    """Yield the name in the archive and the text of the state files, the reports and the last log."""
    for name in _STATE if directory else ():
        yield from _read(f"state/{name}.json", Path(str(directory), DIRECTORY, f"{name}.json"))
    if directory:
        yield from _read("logs/operation.log", directory / DIRECTORY / "operation.log")
    for name in ("preflight", "verify"):
        yield from _read(f"reports/{name}.json", reports / f"{name}.json")
    earlier = [
        path
        for each in logs
        for path in each.glob("*.log")
        if str(path) != own_log and "support" not in path.name
    ]
    if earlier:
        newest = max(earlier, key=lambda path: path.name)
        yield from _read(f"logs/{newest.name}", newest)


def _read(name: str, path: Path) -> Iterator[tuple[str, str]]:
    """Yield the file's last _MOST_BYTES, or why it cannot be read. A missing file yields nothing."""
    try:
        with path.open("rb") as file:
            if (size := os.fstat(file.fileno()).st_size) > _MOST_BYTES:
                file.seek(size - _MOST_BYTES)
                # Drop the partial line, in which the mask would not recognize a secret.
                file.readline()
            yield name, file.read().decode(errors="replace")
    except FileNotFoundError:
        return
    except OSError as exc:
        yield f"{name}.error", f"{exc}\n"


def archive(
    top: str, texts: Mapping[str, str], mask: Callable[[str], str]
) -> tuple[bytes, list[str]]:
    """Return a compressed tar archive of the masked texts in the directory `top`, and the list of its files."""
    packed, listed = io.BytesIO(), []
    with tarfile.open(fileobj=packed, mode="w:gz") as tar:
        for name, text in sorted(texts.items()):
            data = mask(text).encode(errors="replace")
            member = tarfile.TarInfo(f"{top}/{name}")
            member.size, member.mtime, member.mode = len(data), int(time.time()), 0o600
            tar.addfile(member, io.BytesIO(data))
            listed.append(f"{len(data):>10}  {name}")
    return packed.getvalue(), listed

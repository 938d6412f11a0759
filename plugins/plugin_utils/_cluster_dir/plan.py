# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Plan the action for each file of a cluster directory. Files that the user has changed are left alone."""

from __future__ import annotations

import difflib
import os
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from pathlib import Path

from . import nodes, production
from .mistakes import InitError
from .record import checksum

MAKE = "made"
UPDATE = "updated"
REMOVE = "removed"
REPLACE = "replaced"
KEEP = "yours"
SAME = "same"
# The subdirectory with the files copied from Kubespray's sample inventory. If a newer sample lacks one of them, init
# removes it unless the user has edited it.
SAMPLE_FOLDER = "group_vars"


@dataclass(frozen=True)
class Step:
    """The action for one file. `before` and `after` are its content, or None if the file does not exist."""

    path: str
    kind: str
    before: bytes | None
    # The generated content, even if it is not going to be written.
    after: bytes | None
    # If init leaves the file alone (KEEP), `why` is the reason, and `news` is true if the generated content has changed
    # since init last wrote the file.
    why: str = ""
    news: bool = False

    @property
    def writes(self) -> bool:
        """Whether the file is going to be written or removed."""
        return self.kind in (MAKE, UPDATE, REMOVE, REPLACE)

    def counts(self) -> tuple[int, int]:
        """Return the number of lines that the generated version adds and removes, compared with the file on disk."""
        lines = list(difflib.ndiff(_lines(self.before), _lines(self.after)))
        return sum(line[0] == "+" for line in lines), sum(line[0] == "-" for line in lines)


def _lines(content: bytes | None) -> list[str]:
    return (content or b"").decode("utf-8", "replace").splitlines()


def plan(
    directory: Path,
    files: Mapping[str, bytes],
    sample: Mapping[str, bytes] | None,
    written: Mapping[str, str],
    overwrite: Collection[str],
) -> list[Step]:
    """Return one step per file, including previously written sample files that the sample no longer has.

    If `sample` is None, the copied sample files are left alone. `written` holds the checksums from the last run. Raises
    InitError with all errors.
    """
    wanted = {**files, **(sample or {})}
    gone = [
        path for path in written if sample is not None and path not in wanted and is_sample(path)
    ]
    mistakes = [
        f"init_overwrite: {path!r} is not a file that init writes; it writes {', '.join(sorted(wanted))}."
        for path in overwrite
        if path not in wanted
    ]
    steps = []
    for path, after in wanted.items():
        try:
            step = _step(directory, path, after, written.get(path))
        except OSError as exc:
            mistakes.append(f"{exc.filename}: {exc.strerror}. Move or rename it.")
            continue
        if path in overwrite and step.kind == KEEP:
            if step.why == _LINK:
                mistakes.append(
                    f"init_overwrite: {path} is a symbolic link or is under one; replace the link manually first."
                )
            step = Step(path, REPLACE, step.before, after)
        if path == production.ADDRESS_FILE and step.kind == KEEP and step.news:
            mistakes.append(
                f"{production.ADDRESS}: {path} takes precedence ({step.why}). Set kube_vip_address there, and omit "
                "the option."
            )
        steps.append(step)
    for path in gone:
        before = _read(directory / path)
        if before is None:
            continue
        ours = checksum(before) == written[path] and not _behind_link(directory, path)
        kind, why = (REMOVE, "") if ours else (KEEP, _CHANGED)
        steps.append(Step(path, kind, before, None, why, news=not ours))
    if mistakes:
        raise InitError(*mistakes)
    return steps


_CHANGED = "you changed it"
_DELETED = "you deleted it"
_BEFORE = "not created by init"
_LINK = "a symbolic link"


def _step(directory: Path, path: str, after: bytes, last: str | None) -> Step:
    before = _read(directory / path)
    news = checksum(after) != last
    if before == after:
        return Step(path, SAME, before, after)
    if _behind_link(directory, path):
        return Step(path, KEEP, before, after, _LINK, news)
    if before is None:
        # A file that the user deleted stays deleted, unless it is generated only from an option that the user has just
        # given, such as the node list, which would otherwise be lost.
        return (
            Step(path, MAKE, None, after)
            if last is None or path in (nodes.FILE, *production.FILES)
            else Step(path, KEEP, None, after, _DELETED, news)
        )
    if last is None:
        return Step(path, KEEP, before, after, _BEFORE, news)
    if checksum(before) == last:
        return Step(path, UPDATE, before, after)
    return Step(path, KEEP, before, after, _CHANGED, news)


def is_sample(path: str) -> bool:
    """Return whether a path in the cluster directory belongs to Kubespray's sample."""
    return path.split("/", 1)[0] == SAMPLE_FOLDER and path not in production.FILES


def _read(path: Path) -> bytes | None:
    """Return the file's content, or None if it does not exist. Raises OSError, for example for a directory."""
    try:
        return path.read_bytes()
    except FileNotFoundError:
        return None


def _behind_link(directory: Path, path: str) -> bool:
    """Return whether the path, or one of its parents inside `directory`, is a symlink."""
    parts = Path(path).parts
    return any(
        os.path.islink(directory.joinpath(*parts[: number + 1])) for number in range(len(parts))
    )


def checksums(steps: Collection[Step], written: Mapping[str, str]) -> dict[str, str]:
    """Return the checksums to record: those of the content that init last wrote to each file."""
    kept = dict(written)
    for step in steps:
        if step.kind == REMOVE:
            del kept[step.path]
        elif step.kind != KEEP and step.after is not None:
            kept[step.path] = checksum(step.after)
    handled = {step.path for step in steps}
    if not any(is_sample(path) for path in handled):
        return kept
    # Forget the checksums of files from an older sample that are neither in the new sample nor on disk.
    return {path: value for path, value in kept.items() if path in handled or not is_sample(path)}

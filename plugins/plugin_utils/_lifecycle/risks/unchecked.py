# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""List briefly the files and objects that a run may write, and that were not compared for manual edits."""

from __future__ import annotations

import fnmatch
import posixpath
from collections.abc import Iterable, Iterator, Sequence, Set

from ..._kubespray.prediction import static_pods, writes
from ..._kubespray.reach import Roles
from ..._kubespray.settings.values import Values
from ..._text.outside import printable
from ..._text.words import some
from ..step import Step

# More files than this are counted by directory.
_MAX_NAMED = 8
_WIDTH = 110


def find(
    roles: Roles, variants: Sequence[Values], hosts: Sequence[str], steps: Sequence[Step] | None
) -> Iterator[str]:
    """Yield the paths and objects that `steps` may write on hosts with one of `variants`. None stands for any run."""
    tags = [
        step.tags
        for step in steps or ()
        if step.configures_cluster
        and not (step.limited_to and {*hosts}.isdisjoint(step.limited_to))
    ]
    if steps is not None and not tags:
        return
    written = writes.find(
        roles, variants, {*",".join(tags).split(",")} if tags and all(tags) else set()
    )
    manifests = static_pods.paths(variants[0])
    for pattern in written.patterns:
        yield from fnmatch.filter(manifests, pattern) or [pattern]
    yield from written.objects


def lines(targets: Set[str]) -> Iterator[str]:
    paths = sorted(each for each in targets if each.startswith("/"))
    parts = paths if len(paths) <= _MAX_NAMED else [*_by_directory(paths)]
    if objects := targets - {*paths}:
        kinds = sorted({each.partition("/")[0].partition(".")[0] for each in objects})
        parts = [*parts, f"{len(objects)} API object{'s' * (len(objects) > 1)} ({some(kinds)})"]
    if parts:
        yield "\nKubespray may also overwrite these, which are not checked:"
        line = "  "
        for part in map(printable, parts):
            if line.strip() and len(line) + len(part) > _WIDTH:
                yield line
                line = "  "
            line += f" {part},"
        yield line.rstrip(",")


def _by_directory(paths: Iterable[str]) -> Iterator[str]:
    found: dict[tuple[str, ...], list[str]] = {}
    for path in paths:
        depth = 3 if path.startswith("/etc/") else 4
        found.setdefault(tuple(path.split("/")[:depth]), []).append(path)
    for each in found.values():
        yield f"{len(each)} in {posixpath.commonpath(each)}" if each[1:] else each[0]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Plan a cluster directory: the files to write, and the variables that the new Kubespray has removed."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, replace
from pathlib import Path

from .._kubespray import collection, variable_names
from .._kubespray.collection import SAMPLE
from . import host_keys, pin, record
from .mistakes import InitError, of_error
from .plan import SAMPLE_FOLDER, Step, checksums, plan
from .record import Record
from .sample import adapted


@dataclass(frozen=True)
class Made:
    """The planned changes to a cluster directory."""

    steps: list[Step]
    record: Record
    # The contents of known_hosts, init.json and kubespray.cfg, by path. Unlike the files in `steps`, they are written
    # even if the user has changed them.
    more: dict[str, bytes]
    changed: bool
    # The variables that Kubespray has removed since init last ran. `record.removed` also has those removed earlier.
    fresh: list[str]
    uses: list[variable_names.Use]
    encrypted: list[str]


def prepare(
    directory: Path,
    kubespray: Path | None,
    files: Mapping[str, bytes],
    known_hosts: bytes,
    overwrite: Collection[str],
    release: pin.Pin | None = None,
) -> Made:
    """Compare the directory with the desired content, without writing. Raises InitError with all errors.

    `kubespray` is a checkout; if it is None, the sample group_vars are left unchanged. `files` are the other files to
    write. `release` is the Kubespray of the sample.
    """
    try:
        made = _prepare(directory, kubespray, files, known_hosts, overwrite)
    except OSError as exc:
        raise of_error(exc) from exc
    last = pin.read(directory)
    is_selected = last and (not last.number or last.has_number(made.record.kubespray))
    if not release or not release.release or is_selected or release == last:
        return made
    more = {**made.more, pin.FILE: pin.text(directory, release).encode()}
    return replace(made, more=more, changed=True)


def _prepare(
    directory: Path,
    kubespray: Path | None,
    files: Mapping[str, bytes],
    known_hosts: bytes,
    overwrite: Collection[str],
) -> Made:
    last = record.read(directory)
    new, fresh, sample = (
        _other_kubespray(last, kubespray) if kubespray is not None else (last, list[str](), None)
    )
    if sample is not None:
        sample = adapted(sample, directory)
    steps = plan(directory, files, sample, last.files, overwrite)
    new = replace(new, files=checksums(steps, last.files))
    more = {host_keys.FILE: known_hosts, str(record.FILE): new.text().encode()}
    uses, encrypted = variable_names.uses(_texts_after(directory, steps), new.removed)
    changed = any(step.writes for step in steps) or any(
        _differs(directory / name, content) for name, content in more.items()
    )
    return Made(steps, new, more, changed, fresh, uses, encrypted)


def _other_kubespray(last: Record, kubespray: Path) -> tuple[Record, list[str], dict[str, bytes]]:
    """Return init's state updated for this Kubespray, the variables it has newly removed, and its sample files."""
    try:
        version = collection.read(kubespray).version
    except collection.KubesprayError as exc:
        raise InitError(exc.why) from exc
    known = variable_names.known(kubespray)
    fresh = variable_names.removed(last.variables, known)
    removed = {
        name: value
        for name, value in last.removed.items()
        if name not in known.names and name not in known.words
    } | {name: {"gone_in": version, "guesses": guesses} for name, guesses in fresh.items()}
    new = Record(version, last.files, tuple(sorted(known.names)), removed)
    return new, list(fresh), _sample(kubespray / SAMPLE)


def _sample(folder: Path) -> dict[str, bytes]:
    """Return the group_vars files of Kubespray's sample inventory, keyed by their path in a cluster directory."""
    found = {
        f"{SAMPLE_FOLDER}/{path.relative_to(folder).as_posix()}": path.read_bytes()
        for path in sorted(folder.rglob("*"))
        if path.is_file()
    }
    if not found:
        raise InitError(
            f"{folder} is empty; expected the sample inventory of a Kubespray checkout."
        )
    return found


def _texts_after(directory: Path, steps: Iterable[Step]) -> dict[str, str]:
    """Return the text of the variable files as it will be after the steps, without writing anything."""
    texts = variable_names.texts(directory)
    for step in steps:
        if not step.writes or not variable_names.sets_variables(step.path):
            continue
        if step.after is None:
            texts.pop(step.path, None)
        else:
            texts[step.path] = step.after.decode("utf-8", "replace")
    return texts


def _differs(path: Path, content: bytes) -> bool:
    return not path.exists() or path.read_bytes() != content

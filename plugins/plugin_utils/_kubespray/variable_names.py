# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""List the variables that a Kubespray defines, find those that another release removed, and locate their uses."""

from __future__ import annotations

import difflib
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from .collection import SAMPLE
from .index import source

_TEXTS = (".yml", ".yaml", ".j2")
_SET = re.compile(r"^([A-Za-z_]\w*)\s*:(?=\s|$)", re.MULTILINE)
# Matches a commented-out variable, as in "# name: value". The sample inventory lists most variables that way, and prose
# rarely has a single lowercase word before a colon.
_SHOWN = re.compile(r"^#+ ?([a-z_]\w*):(?=\s|$)", re.MULTILINE)
_KEY = re.compile(r"""["']?\b([A-Za-z_]\w*)["']?\s*[:=]""")
_ENCRYPTED = "$ANSIBLE_VAULT"
_VARIABLE_FOLDERS = ("group_vars", "host_vars")
_INVENTORIES = (".yml", ".yaml", ".ini", ".json", "")
_FIRST_BYTES = 1024
# Similarity thresholds for guessing a renamed variable: by words, and by letters to catch spelling fixes.
_SAME_WORDS = 0.75
_SAME_LETTERS = 0.9
_GUESSES = 2


@dataclass(frozen=True)
class Known:
    """The variable names of one Kubespray, and every word in its roles and playbooks."""

    names: frozenset[str]
    words: frozenset[str]


def known(checkout: Path) -> Known:
    """Read the defaults of the roles and the sample's group_vars of a checkout of Kubespray.

    Raises OSError with the name of a file that cannot be read.
    """
    names: set[str] = set()
    words: set[str] = set()
    index = source.of(checkout)
    for file, text in _code(index):
        words.update(index.words(file))
        if "/defaults/" in file:
            names.update(_SET.findall(text))
    for path in _files(checkout / SAMPLE):
        text = _text(path)
        names.update(_SET.findall(text), _SHOWN.findall(text))
    return Known(frozenset(names), frozenset(words))


def code(checkout: Path) -> dict[Path, str]:
    """Return the text of each role and playbook file of a Kubespray checkout. Raises OSError like known()."""
    return {checkout / file: text for file, text in _code(source.of(checkout))}


def _code(index: source.Index) -> Iterator[tuple[str, str]]:
    return (
        (file, index.raw(file).decode(errors="replace"))
        for file in index.contents
        if file.endswith(_TEXTS)
    )


def _text(path: Path) -> str:
    try:
        return path.read_text(encoding="utf-8", errors="replace")
    except OSError as exc:
        # Add the file name, which OSError has only if open() failed.
        raise OSError(exc.errno, exc.strerror, str(path)) from exc


def _files(*folders: Path) -> Iterator[Path]:
    for folder in folders:
        for path in sorted(folder.rglob("*")):
            if path.suffix in _TEXTS and path.is_file():
                yield path


def removed(old: Collection[str], new: Known) -> dict[str, list[str]]:
    """The old variables that nothing in the new Kubespray mentions, each with guesses of its new name, best first."""
    gone = sorted(name for name in old if name not in new.names and name not in new.words)
    added = new.names.difference(old)
    return {name: _guesses(name, added) for name in gone}


def _guesses(name: str, added: Iterable[str]) -> list[str]:
    found = []
    for other in sorted(added):
        words, letters = _likeness(name.split("_"), other.split("_")), _likeness(name, other)
        if words >= _SAME_WORDS or letters >= _SAME_LETTERS:
            found.append((-max(words, letters), other))
    return [other for _likeness, other in sorted(found)[:_GUESSES]]


def _likeness(one: Sequence[str], other: Sequence[str]) -> float:
    return difflib.SequenceMatcher(None, one, other, autojunk=False).ratio()


@dataclass(frozen=True)
class Use:
    """A line that sets a variable."""

    name: str
    file: str
    line: int


def texts(directory: Path) -> dict[str, str]:
    """Return the text of a cluster directory's group_vars, host_vars and inventory files, by relative path."""
    candidates = [
        *(path for folder in _VARIABLE_FOLDERS for path in (directory / folder).rglob("*")),
        *directory.glob("*"),
    ]
    return {
        name: path.read_text(encoding="utf-8", errors="replace")
        for path in sorted(candidates)
        if sets_variables(name := path.relative_to(directory).as_posix())
        and path.is_file()
        and not _is_binary(path)
    }


def _is_binary(path: Path) -> bool:
    """Return whether a file is a binary, such as kubectl.

    Such a file has no suffix, like some inventories, and searching it for variables would take seconds.
    """
    with path.open("rb") as file:
        return b"\0" in file.read(_FIRST_BYTES)


def sets_variables(name: str) -> bool:
    """Whether Ansible reads variables from a file with this path in a cluster directory."""
    hidden = any(part.startswith(".") or part.endswith("~") for part in name.split("/"))
    return not hidden and Path(name).suffix in _INVENTORIES


def uses(files: Mapping[str, str], names: Collection[str]) -> tuple[list[Use], list[str]]:
    """Return the lines that set the variables, and the encrypted files, which could not be searched."""
    found, encrypted = [], []
    for file, text in files.items():
        if text.startswith(_ENCRYPTED):
            encrypted.append(file)
            continue
        top_only = file.startswith(tuple(f"{folder}/" for folder in _VARIABLE_FOLDERS))
        for number, line in enumerate(text.splitlines(), 1):
            if line.lstrip().startswith("#"):
                continue
            # In a YAML vars file, only top-level keys are variables. Nested keys are part of a value.
            if top_only and not file.endswith(".json"):
                match = _KEY.match(line)
                keys = [match.group(1)] if match else []
            else:
                keys = _KEY.findall(line)
            found += [Use(key, file, number) for key in keys if key in names]
    return found, encrypted

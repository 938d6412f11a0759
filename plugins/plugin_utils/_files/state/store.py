# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read and write versioned JSON state files. Writes are atomic, and never overwrite an unreadable file."""

from __future__ import annotations

import hashlib
import json
import re
import shlex
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Generic, TypeVar

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from ..._text.outside import MOST_BYTES, OutsideError, printable, read_bytes, show
from .. import private_file

DIRECTORY = Path(".k8n")
RESTORE_OR_ADOPT = Fix(
    "Restore it from version control, or record the live cluster.",
    [on_control_node("ansible-playbook k8n.cluster.adopt -b", purpose="To record it")],
)
_CONFLICT = re.compile(r"^(?:<{7}|={7}|>{7})(?:\s|$)", re.MULTILINE)
_T = TypeVar("_T")


def deleting(text: str) -> Fix:
    """Build the recovery advice for a damaged file that can simply be deleted."""
    return Fix(text, [on_control_node("rm {path}")])


class StateError(Exception):
    """A stored file cannot be read or written."""

    def __init__(self, path: Path, cause: str, fix: str, verb: str = "read") -> None:
        self.cause, self.fix = printable(cause), fix
        self.message = f"{path} cannot be {verb}: {self.cause}. The file was not changed."
        super().__init__(f"{self.message} {fix}")


class DamagedError(StateError):
    """A state file's content is invalid. Not raised for a file that is inaccessible or from a newer release."""


@dataclass(frozen=True)
class StateFile(Generic[_T]):
    """The definition of a JSON state file: its path, format version and parser.

    `parse` receives the JSON object of any version from `oldest` to `version`, and migrates it. A file without a
    version has version 0. `recovery` is the advice to print if the file is damaged; {path} in it is replaced by the
    shell-quoted path.
    """

    path: Path
    version: int
    parse: Callable[[dict[str, Any]], _T]
    recovery: str
    oldest: int = 1
    max_bytes: int = MOST_BYTES
    sort_keys: bool = False
    indent: int | None = 1

    def dumps(self, data: Mapping[str, Any]) -> str:
        """Serialize `data` as a file of the current version."""
        versioned = {"version": self.version, **data}
        return json.dumps(versioned, indent=self.indent, sort_keys=self.sort_keys) + "\n"

    def loads(self, content: str | bytes, directory: Path = Path()) -> _T:
        """Parse the content of a file. Raises StateError."""
        path = directory / self.path
        try:
            data = json.loads(content)
            if not isinstance(data, dict):
                raise ValueError("it is not a JSON object")
            version = data.setdefault("version", 0)
            if isinstance(version, bool) or not isinstance(version, int) or version < self.oldest:
                found = f"its version is {show(version)}" if version else "it has no version"
                raise ValueError(f"{found}, expected {self.version}")
            if version > self.version:
                raise StateError(
                    path,
                    f"it has format version {show(version)}, and this release reads up to version {self.version}",
                    "Install the release of k8n.cluster that wrote it, or a newer one.",
                )
            return self.parse(data)
        except (
            ValueError,
            TypeError,
            KeyError,
            AttributeError,
            OverflowError,
            RecursionError,
        ) as exc:
            recovery, quoted = Fix(self.recovery), shlex.quote(printable(str(path)))
            fix = Fix(
                recovery.text.format(path=quoted),
                ({**each, "line": each["line"].format(path=quoted)} for each in recovery.commands),
            )
            raise DamagedError(path, _cause(exc), fix) from exc

    def read(self, directory: Path, adopt: bool = False) -> _T | None:
        """Parse the file. Return None if it is missing, or if it is damaged and `adopt` is true. Raises StateError."""
        content = self._content(directory)
        try:
            return None if content is None else self.loads(content, directory)
        except DamagedError:
            if adopt:
                return None
            raise

    def write(
        self, directory: Path, text: str, check_mode: bool = False, adopt: bool = False
    ) -> str:
        """Store text from dumps() if it differs, and return the previous content. Raises StateError.

        A damaged file is replaced only if `adopt` is true, and a copy is kept beside it.
        """
        path = directory / self.path
        before = self._content(directory)
        damaged = before is not None and self.read(directory, adopt) is None
        if text.encode() != before and not check_mode:
            try:
                # Parse the text before writing it, because a file that cannot be read back would stop every later run.
                self.loads(text)
                path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
                if damaged and before:
                    suffix = hashlib.sha256(before).hexdigest()[:8]
                    private_file.write(path.with_name(f"{path.name}.damaged-{suffix}"), before)
                private_file.write(path, text)
            except DamagedError as exc:
                raise StateError(
                    path, exc.cause, "Correct that value and run again.", "written"
                ) from exc
            except OSError as exc:
                fix = "Check the free disk space and the permissions of its directory."
                raise StateError(path, exc.strerror or str(exc), fix, "written") from exc
        return (before or b"").decode(errors="replace")

    def _content(self, directory: Path) -> bytes | None:
        path = directory / self.path
        try:
            return read_bytes(path, self.max_bytes)
        except (FileNotFoundError, NotADirectoryError):
            return None
        except (OSError, OutsideError) as exc:
            cause = getattr(exc, "strerror", None) or str(exc)
            raise StateError(
                path, cause, "Check the type, size, owner and mode of the file."
            ) from exc


def tables(data: Mapping[str, Any]) -> dict[str, dict[str, str]]:
    """For parsers: validate a mapping of mappings of strings."""
    for name, table in data.items():
        if not isinstance(table, dict) or not all(isinstance(each, str) for each in table.values()):
            raise ValueError(f"{show(name)} is not a mapping of strings")
    return dict(data)


def _cause(error: Exception) -> str:
    if isinstance(error, json.JSONDecodeError):
        if marker := _CONFLICT.search(error.doc):
            line = error.doc.count("\n", 0, marker.start()) + 1
            return f"it has an unresolved merge conflict at line {line}"
        if not error.doc.strip():
            return "it is empty"
        return f"it is truncated or not valid JSON (line {error.lineno}, column {error.colno})"
    if isinstance(error, KeyError):
        return f"the key {error} is missing"
    return str(error) if isinstance(error, ValueError) else f"its structure is invalid ({error})"

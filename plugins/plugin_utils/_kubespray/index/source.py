# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""An index of one Kubespray's roles and playbooks, read once. Paths are relative to the Kubespray root."""

from __future__ import annotations

import hashlib
import os
import posixpath
import re
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from functools import cached_property
from pathlib import Path
from typing import Any

from ..collection import COLLECTION, damaged, unreadable
from . import cache
from .parsing import parse, words_of

INCLUDES = ("import_tasks", "include_tasks", "import_role", "include_role")
YAML = (".yml", ".yaml")
# Increment this whenever the code that computes cached data changes.
_FORMAT = 2
_KINDS = ("defaults", "vars", "tasks", "handlers", "templates", "meta", "files", "molecule")
_EXPRESSION = re.compile(r"(?:\{\{.*?\}\})+", re.DOTALL)


class Index:
    """The files of one Kubespray. Results are shared between callers, which must not modify them."""

    def __init__(self, root: Path, contents: Mapping[str, bytes | OSError]) -> None:
        self.root, self.contents = root, contents
        self._words: dict[str, frozenset[str]] = {}
        self._directories: dict[str, list[str]] = {}
        for file in contents:
            self._directories.setdefault(posixpath.dirname(file), []).append(file)

    def files(self, *kinds: str) -> list[str]:
        """Return the files in the given subdirectories ("tasks", "defaults", ...) of all roles."""
        return [file for file in self.contents if role_and_kind(file)[1] in kinds]

    def matching(self, pattern: str) -> list[str]:
        """Return the files that match a glob pattern. As in a shell, * does not match a slash."""
        directory = posixpath.dirname(pattern)
        files = self.contents if "*" in directory else self._directories.get(directory, ())
        return [
            each
            for each in files
            if each.count("/") == pattern.count("/") and fnmatchcase(each, pattern)
        ]

    def raw(self, file: str) -> bytes:
        """Return the file's bytes. Raises OSError."""
        content = self.contents[file] if file in self.contents else _read(f"{self.root}/{file}")
        if isinstance(content, OSError):
            raise content
        return content

    def text(self, file: str) -> str:
        """Return the file's text. Raises KubesprayError."""
        try:
            return self.raw(file).decode()
        except (OSError, ValueError) as exc:
            raise unreadable(self.root / file, exc) from exc

    def words(self, file: str) -> frozenset[str]:
        """Return the possible variable names in a file, or an empty set if the file is unreadable."""
        if file not in self._words:
            self._words[file] = frozenset(self._parsed.get(file, {}).get("words", "").split())
        return self._words[file]

    def document(self, file: str) -> Any:
        """The content of a YAML file. Raises KubesprayError."""
        text = self.text(file)
        found = self._parsed.get(file) or parse(text)
        if "error" not in found:
            return found.get("content")
        if found["line"] and role_and_kind(file)[1] == "tasks":
            where = f"{self.root / file}, line {found['line']}"
            raise damaged(f"{where}: Kubespray's task file is not YAML: {found['error']}.")
        raise unreadable(self.root / file, ValueError(found["error"]))

    def entries(self, file: str) -> list[dict[str, Any]]:
        """The tasks or plays of a file. Raises KubesprayError."""
        content = self.document(file)
        if content is not None and not isinstance(content, list):
            raise damaged(
                f"{self.root / file}, line {self._parsed[file]['line']}: this is not a list of tasks."
            )
        return [each for each in content or () if isinstance(each, dict)]

    def variables(self, role: str, kind: str) -> dict[str, Any]:
        """The defaults or vars that a role always loads. Raises KubesprayError."""
        main = f"roles/{role}/{kind}/main"
        files = [*self.matching(f"{main}.y*ml"), *self.matching(f"{main}/*.y*ml")]
        return {
            name: value for file in files for name, value in (self.document(file) or {}).items()
        }

    def target(self, file: str, task: Mapping[str, Any]) -> str:
        """Return a glob pattern for the files that the include `task` in `file` can load."""
        kind, options = include_of(task)
        if kind.endswith("role"):
            role = pattern_of(options.get("name") or options.get("role")).removeprefix(
                f"{COLLECTION}."
            )
            name = re.sub(r"\.ya?ml$", "", pattern_of(options.get("tasks_from") or "main"))
            return f"roles/{role}/tasks/{name}.y*ml"
        directories = (posixpath.dirname(file), f"roles/{role_and_kind(file)[0]}/tasks")
        beside, in_role = (
            posixpath.normpath(f"{each}/{pattern_of(options.get('file'))}") for each in directories
        )
        return beside if self.matching(beside) else in_role

    @cached_property
    def digest(self) -> str:
        """A hash of all file names and contents, used as the cache key."""
        found = hashlib.sha256()
        for file, content in self.contents.items():
            found.update(
                b"%s\0%s\0" % (os.fsencode(file), content if isinstance(content, bytes) else b"")
            )
        return f"{_FORMAT}-{found.hexdigest()}"

    @cached_property
    def _parsed(self) -> dict[str, Any]:
        files = self.contents.items()
        return cache.cached(
            self.digest,
            lambda: {file: _parse(file, each) for file, each in files if isinstance(each, bytes)},
        )


_known: dict[Path, Index] = {}


def of(root: Path) -> Index:
    """Return the index of the Kubespray in `root`, rebuilding it if any file has changed."""
    paths = [*_paths(f"{root}/playbooks"), *_paths(f"{root}/roles")]
    contents = {path[len(str(root)) + 1 :]: _read(path) for path in sorted(paths)}
    if root not in _known or _known[root].contents != contents:
        _known[root] = Index(root, contents)
    return _known[root]


def document(path: Path) -> Any:
    """Parse one YAML file of a role like Index.document, without checking the other files for changes."""
    root = next(each.parent for each in path.parents if each.name == "roles")
    file, index = path.relative_to(root).as_posix(), _known.get(root)
    return (index if index and index.contents.get(file) == _read(str(path)) else of(root)).document(
        file
    )


def role_and_kind(file: str) -> tuple[str, str]:
    """Return a file's role and its subdirectory, such as "tasks". Both are "" for a file outside a role."""
    top, *parts = file.split("/")
    for number, part in enumerate(parts if top == "roles" else ()):
        if part in _KINDS:
            return "/".join(parts[:number]), part
    return "", ""


def include_of(task: Mapping[str, Any]) -> tuple[str, Mapping[str, Any]]:
    """The action and the options of an include; the action is empty for any other task."""
    for key, value in task.items():
        if (kind := key.rpartition(".")[2]) in INCLUDES:
            return kind, value if isinstance(value, Mapping) else {"file": value}
    return "", {}


def pattern_of(template: object) -> str:
    """Convert a templated name to a glob pattern by replacing each {{ }} expression with *."""
    return _EXPRESSION.sub("*", str(template or ""))


def _paths(top: str) -> Iterator[str]:
    for directory, _below, names in os.walk(top):
        # Skip hidden files, such as an editor's .main.yml.swp.
        yield from (f"{directory}/{name}" for name in names if not name.startswith("."))


def _read(path: str) -> bytes | OSError:
    try:
        with open(path, "rb", buffering=0) as file:
            return file.read()
    except OSError as exc:
        return OSError(exc.errno, exc.strerror, path)


def _parse(file: str, content: bytes) -> dict[str, Any]:
    text = content.decode(errors="replace")
    is_yaml = file.endswith(YAML) and role_and_kind(file)[1] not in ("files", "templates")
    return {"words": " ".join(words_of(text)), **(parse(text) if is_yaml else {})}

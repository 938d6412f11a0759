# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the file that sets a variable's effective value.

Ansible decides precedence. This module only looks for the file that contains the value Ansible chose.
"""

from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible import context
from ansible.errors import AnsibleError

from ..._text import secrets
from ..._text.outside import OutsideError, read_bytes, show
from ..assertions.names import strings

_LONGEST = 10**6
# The label of an extra variable begins with this.
EXTRA = "-e"


class Source(NamedTuple):
    """Where a variable is set. `plain` is false if the source is encrypted, unknown or named like a secrets file."""

    label: str
    plain: bool

    @property
    def is_extra(self) -> bool:
        return self.label.startswith(EXTRA)


class Sources:
    """Searches extra variables, host_vars, group_vars and inventory files for the source of a variable."""

    def __init__(self, manager: Any, loader: Any) -> None:
        self._extra, self._loader = manager.extra_vars, loader
        paths = [Path(each) for each in manager._inventory._sources if os.path.exists(each)]
        self._directories = [
            *dict.fromkeys(path if path.is_dir() else path.parent for path in paths)
        ]
        self._inventories = [
            file for path in paths for file in (sorted(path.iterdir()) if path.is_dir() else [path])
        ]
        self._texts: dict[Path, str] = {}
        self._variables: dict[Path, Mapping[str, Any]] = {}

    def find(self, name: str, raw: object, host: str, groups: Sequence[str]) -> Source:
        """Return the source that sets the variable to the unrendered value `raw`."""
        if name in self._extra:
            given = [
                Path(each[1:]).expanduser()
                for each in context.CLIARGS.get("extra_vars") or ()
                if each.startswith("@")
            ]
            for path in reversed(given):
                if self._sets(path, name, raw):
                    return self._source(f"{EXTRA} @{path.name}", path)
            # A pipe cannot be read again, and is a common way to pass decrypted secrets.
            return Source(EXTRA, all(path.is_file() for path in given))
        for directory, path in self._vars_files(host, groups):
            if self._sets(path, name, raw):
                return self._source(os.path.relpath(path, directory), path)
        for path in self._inventories:
            text = self._text(path)
            if re.search(rf"\b{re.escape(name)}\W?\s*[:=]", text) and all(
                each in text for each in strings(raw)
            ):
                return self._source(path.name, path)
        return Source("the inventory or a vars plugin", False)

    def _vars_files(self, host: str, groups: Sequence[str]) -> Iterator[tuple[Path, Path]]:
        for kind, owner in (
            ("host_vars", host),
            *(("group_vars", each) for each in (*groups, "all")),
        ):
            for directory in self._directories:
                for file in reversed(self._loader.find_vars_files(str(directory / kind), owner)):
                    yield directory, Path(os.fsdecode(file))

    def _source(self, label: str, path: Path) -> Source:
        text = self._text(path)
        return Source(
            label,
            bool(text) and not text.startswith("$ANSIBLE_VAULT") and not secrets.in_name(label),
        )

    def _text(self, path: Path) -> str:
        if path not in self._texts:
            self._texts[path] = ""
            with contextlib.suppress(OSError, OutsideError):
                self._texts[path] = read_bytes(path).decode(errors="replace")
        return self._texts[path]

    def _sets(self, path: Path, name: str, raw: object) -> bool:
        if path not in self._variables:
            data = None
            if path.is_file():
                with contextlib.suppress(AnsibleError):
                    data = self._loader.load_from_file(str(path.absolute()), cache="none")
            self._variables[path] = data if isinstance(data, Mapping) else {}
        found = self._variables[path]
        return name in found and show(found[name], _LONGEST) == show(raw, _LONGEST)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Filters and tests that Ansible searches for once in a run, not for each task and each look at hostvars.

For a name of a collection, such as ansible.utils.ipwrap, Ansible loads every file of that collection's filters and
keeps no answer. Before ansible-core 2.19 it searches its own files in the same way for each name of Jinja2, such as
`default`. The callback loaded_filters enables what is here; see docs/support.md.
"""

from __future__ import annotations

import os
import re
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible import constants as C
from ansible.plugins.loader import filter_loader, test_loader

from . import known_hooks

_HOOKS = {
    "ansible.plugins.loader:Jinja2Loader.all": "self args kwargs",
    "ansible.plugins.loader:Jinja2Loader.get_with_context": "self name args kwargs",
}
# Each is the name of a file, too.
_NAME = re.compile(r"\w+(\.\w+)*")

_found: list[_Found] = []


def enable() -> None:
    """Let Ansible search once, in this process and in those that it forks from now on."""
    if not _found and known_hooks.are_known("loaded_filters", _HOOKS):
        _found.extend(map(_Found, (filter_loader, test_loader)))


def take_in() -> None:
    """Load all that is in no collection, and all that a worker has used, for the workers to come."""
    for found in _found:
        found.take_in()


class _Found:
    """The answers of one of Ansible's loaders. Workers leave each name that they searched for in a folder."""

    def __init__(self, loader: Any) -> None:
        self._loader = loader
        self._folder = Path(C.DEFAULT_LOCAL_TMP, f"used-{loader.type}s")
        self._search = loader.get_with_context
        self._answers: dict[tuple[str, ...], Any] = {}
        loader.get_with_context = self._get

    def take_in(self) -> None:
        # Ansible loads all before it gives the first, and keeps them until a role brings more.
        next(self._loader.all(), None)
        with suppress(OSError):
            for name in os.listdir(self._folder):
                # Whatever goes wrong: the task that uses the name searches again, and reports it.
                with suppress(Exception):
                    self._get(name)

    def _get(self, name: str, *named: Any, **options: Any) -> Any:
        if named or options or not _NAME.fullmatch(name):
            return self._search(name, *named, **options)
        # A role may bring another one of the same name.
        key = (name, *self._loader._extra_dirs)
        if key not in self._answers:
            answer = self._search(name)
            # A later task may install what a collection lacks now.
            if answer.object is None and "." in name:
                return answer
            self._answers[key] = answer
            # Without room for it each worker searches for itself.
            with suppress(OSError):
                self._folder.mkdir(exist_ok=True)
                (self._folder / name).touch()
        return self._answers[key]

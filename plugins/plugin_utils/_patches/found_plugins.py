# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Load known stateless filters and tests once per run, instead of in every worker.

For a name such as ansible.utils.ipwrap, Ansible loads all of the collection's filter files and caches no result. Before
ansible-core 2.19 it searches its own files in the same way for each Jinja2 name, such as `default`.

Workers inherit whatever a plugin did when it was imported. So only the plugins of ansible-core and ansible.utils are
preloaded: their only import-time state is which optional libraries they found, and they are unloaded when that may have
changed. The callback loaded_filters enables this; see docs/support.md.
"""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Container
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible import constants as C
from ansible.plugins.loader import filter_loader, test_loader
from jinja2.filters import FILTERS
from jinja2.tests import TESTS

from . import known_hooks

_HOOKS = {
    "ansible.plugins.loader:Jinja2Loader.all": "self args kwargs",
    "ansible.plugins.loader:Jinja2Loader.get_with_context": "self name args kwargs",
    "ansible.plugins.loader:Jinja2Loader._clear_caches": "self",
}
_ANSIBLE_UTILS = re.compile(r"ansible\.utils\.\w+")
# Name prefixes of the Python modules that _unload() may remove from sys.modules: the preloaded plugins, and the pure
# Python modules through which they use optional libraries.
_RELOADABLE = (
    "ansible.plugins.filter.",
    "ansible.plugins.test.",
    "ansible.utils.encrypt",
    "ansible_collections.ansible.builtin.plugins.filter.",
    "ansible_collections.ansible.builtin.plugins.test.",
    "ansible_collections.ansible.utils.plugins",
    "netaddr",
    "passlib",
    "xmltodict",
)

_found: list[_Found] = []
# Modules that are in the main process only because they were preloaded.
_imported: set[str] = set()
# Modification times of the directories that change when a package or ansible.utils is installed or removed.
_watched: dict[str, int | None] = {}


def enable() -> None:
    """Cache the searches for filter and test plugins, in this process and in those that it forks from now on."""
    if not _found and known_hooks.are_known("loaded_filters", _HOOKS):
        _found.extend((_Found(filter_loader, FILTERS), _Found(test_loader, TESTS)))


def take_in() -> None:
    """Load the filter and test plugins used so far into the main process, so that new workers inherit them."""
    if not _found:
        return
    if any(_modified(path) != time for path, time in _watched.items()):
        _unload()
    if not _watched:
        _watched.update({path: _modified(path) for path in sys.path})
    before = set(sys.modules)
    for found in _found:
        found.take_in()
    for name in sys.modules.keys() - before:
        if name.startswith(_RELOADABLE):
            _imported.add(name)
            for path in getattr(sys.modules[name], "__path__", ()):
                _watched[path] = _modified(path)


def _modified(path: str) -> int | None:
    try:
        return os.stat(path).st_mtime_ns
    except OSError:
        return None


def _unload() -> None:
    for found in _found:
        found.forget()
    for name in _imported:
        sys.modules.pop(name, None)
        # Also remove the module from its parent package, or `from package import module` would still find it.
        package, _dot, module = name.rpartition(".")
        with suppress(KeyError, AttributeError):
            delattr(sys.modules[package], module)
    _imported.clear()
    _watched.clear()


class _Found:
    """Caches the search results of one of Ansible's plugin loaders (filters or tests).

    A worker creates an empty file for each plugin name that it uses, so that the main process knows what to preload.
    """

    def __init__(self, loader: Any, jinja_names: Container[str]) -> None:
        self._loader = loader
        self._jinja_names = jinja_names
        self._folder = Path(C.DEFAULT_LOCAL_TMP, f"used-{loader.type}s")
        self._search = loader.get_with_context
        self._answers: dict[tuple[str, ...], Any] = {}
        self._preloaded = False
        loader.get_with_context = self._get

    def take_in(self) -> None:
        # Do not preload if the user or a role has plugin files in these directories. Any search would import them all
        # into the main process, and they may have import-time state.
        directories = (*self._loader._extra_dirs, *(self._loader.config or ()))
        if any(any(Path(each).expanduser().rglob("*.py")) for each in directories):
            self.forget()
            return
        self._preloaded = True
        next(self._loader.all(), None)
        with suppress(OSError):
            for name in os.listdir(self._folder):
                # Ignore a plugin that fails to load here: the task that uses it will try again and report the error.
                with suppress(Exception):
                    self._get(name)

    def forget(self) -> None:
        if self._preloaded:
            self._preloaded = False
            self._answers.clear()
            self._loader._clear_caches()

    def _get(self, name: str, *named: Any, **options: Any) -> Any:
        # Cache only Jinja2's own names and those of ansible.utils. Other short names, such as json_query, can redirect
        # to any collection.
        if named or options or not (name in self._jinja_names or _ANSIBLE_UTILS.fullmatch(name)):
            return self._search(name, *named, **options)
        # The key includes the plugin directories, because a role may add another plugin of the same name.
        key = (name, *self._loader._extra_dirs)
        if key not in self._answers:
            answer = self._search(name)
            # Do not cache a failed search in a collection, because a later task may install the missing plugin.
            if answer.object is None and "." in name:
                return answer
            self._answers[key] = answer
            # Record the name for preloading. If that fails, as on a full disk, each worker just repeats the search.
            with suppress(OSError):
                self._folder.mkdir(exist_ok=True)
                (self._folder / name).touch()
        return self._answers[key]

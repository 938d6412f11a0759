# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Import the collection's shared code with Python's own loader, which caches bytecode in __pycache__.

Ansible uses that loader for plugin files. For the modules that those import, it compiles the source in every process.
"""

from __future__ import annotations

import sys
from collections.abc import Sequence
from importlib.machinery import FileFinder, ModuleSpec, SourceFileLoader

_PLUGINS = __name__.partition(".plugin_utils.")[0]
_PACKAGES = (f"{_PLUGINS}.plugin_utils.", f"{_PLUGINS}.module_utils.")


class _Finder:
    @staticmethod
    def find_spec(
        name: str, path: Sequence[str] | None, _target: object = None
    ) -> ModuleSpec | None:
        """Return the spec of one of our source files. Directories and all other names are left to the next finder."""
        if not (path and name.startswith(_PACKAGES)):
            return None
        spec = FileFinder(path[0], (SourceFileLoader, [".py"])).find_spec(name)
        return spec if spec and spec.submodule_search_locations is None else None


def enable() -> None:
    """Put the finder before Ansible's. Without that one, Python's own finders already cache the bytecode."""
    for position, finder in enumerate(sys.meta_path):
        if type(finder).__module__.startswith("ansible.utils.collection_loader"):
            sys.meta_path.insert(position, _Finder)
            return

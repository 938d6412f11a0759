# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Modules whose files a host compiles once for a task, not twice.

Ansible sends a module as a zip file of sources, and Python's zipimport compiles each of them to learn its name, and
again to run it. The callback compiled_modules enables what is here; see docs/support.md.
"""

from __future__ import annotations

from contextlib import suppress
from importlib import import_module

from ansible.executor import module_common

from . import known_hooks

# The program that unpacks a module on its host: from ansible-core 2.19 on, and before.
_WRAPPERS = ("_ANSIBALLZ_CODE", "ACTIVE_ANSIBALLZ_TEMPLATE")
# Not earlier: by then it has taken the login's directory off the path, from which root must import nothing.
_UNPACKED = "\n        sys.path.insert(0, modlib_path)\n"
# Every module needs basic until it ends, so the collector would search it without success. What the module itself makes
# is collected as always. PyPy, which Kubespray puts on Flatcar, has no gc.freeze.
_ADDED = """\
        import functools, gc, zipimport  # from the callback k8n.cluster.compiled_modules
        if hasattr(zipimport, '_compile_source'):
            zipimport._compile_source = functools.lru_cache(1)(zipimport._compile_source)
        if hasattr(gc, 'freeze'):
            gc.disable()
            import ansible.module_utils.basic
            gc.freeze()
            gc.enable()
"""


def enable() -> None:
    """Add that to each Python module that this process sends, or one that it forks from now on."""
    for name in _WRAPPERS:
        wrapper = getattr(module_common, name, None)
        if isinstance(wrapper, str) and wrapper.count(_UNPACKED) == 1:
            if _ADDED not in wrapper:
                setattr(module_common, name, wrapper.replace(_UNPACKED, _UNPACKED + _ADDED))
            _load_json_profiles()
            return
    known_hooks.say_unknown("compiled_modules", ["the wrapper of modules"])


def _load_json_profiles() -> None:
    """From ansible-core 2.19 on each worker would load them, for a module's arguments and for its result."""
    with suppress(ImportError):
        for way in ("c2m", "m2c"):
            import_module(f"ansible.module_utils._internal._json._profiles._module_legacy_{way}")

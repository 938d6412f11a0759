# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Pack each module once per operation, and make hosts reuse the bytecode of its files.

The callback compiled_modules enables this; see docs/support.md.
"""

from __future__ import annotations

from contextlib import suppress
from importlib import import_module
from pathlib import Path

from ansible import constants as C
from ansible.executor import module_common
from ansible_collections.k8n.cluster.plugins.module_utils import _bytecode

from . import known_hooks, shared

# The attribute of module_common that holds the source of Ansible's module wrapper (AnsiballZ). The first name is for
# ansible-core 2.19 and later, the second for earlier versions.
_WRAPPERS = ("_ANSIBALLZ_CODE", "ACTIVE_ANSIBALLZ_TEMPLATE")
# The line of Ansible's module wrapper after which _ADDED is inserted. By then the SSH user's directory is no longer on
# sys.path, so the added imports, which may run as root, cannot load that user's files.
_UNPACKED = "\n        sys.path.insert(0, modlib_path)\n"
_PROGRAM = f"{Path(_bytecode.__file__).read_text(encoding='utf-8')}enable()"
# Code to insert into Ansible's module wrapper. It also exempts module_utils.basic, which lives until the module exits,
# from garbage collection (gc.freeze). The module's own objects are collected as usual. PyPy, which Kubespray installs
# on Flatcar, has no gc.freeze.
_ADDED = f"""\
        import gc  # from the callback k8n.cluster.compiled_modules
        gc.disable()
        exec({_PROGRAM!r}, dict())
        import ansible.module_utils.basic
        if hasattr(gc, 'freeze'):
            gc.freeze()
        gc.enable()
"""
# Ansible's directory for the modules that it has packed, within its temporary directory.
_PACKED = "ansiballz_cache"


def enable() -> None:
    """Patch the module wrapper, in this process and in those that it forks from now on."""
    for name in _WRAPPERS:
        wrapper = getattr(module_common, name, None)
        if isinstance(wrapper, str) and wrapper.count(_UNPACKED) == 1:
            if _ADDED not in wrapper:
                setattr(module_common, name, wrapper.replace(_UNPACKED, _UNPACKED + _ADDED))
            _load_json_profiles()
            _share_packed_modules()
            return
    known_hooks.say_unknown("compiled_modules", ["the wrapper of modules"])


def _share_packed_modules() -> None:
    """Use the modules that the operation's other runs have packed. Ansible parses all imports to pack one."""
    own, common = Path(C.DEFAULT_LOCAL_TMP, _PACKED), shared.directory(_PACKED)
    if not own.exists():
        own.symlink_to(common)


def _load_json_profiles() -> None:
    """Import Ansible's JSON serializers for module arguments and results once, in the main process.

    Otherwise, from ansible-core 2.19 on, every forked worker imports them again.
    """
    with suppress(ImportError):
        for way in ("c2m", "m2c"):
            import_module(f"ansible.module_utils._internal._json._profiles._module_legacy_{way}")

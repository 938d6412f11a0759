# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Reuse the bytecode of a module's files on a host. compiled_modules inserts this source into Ansible's module wrapper.

Ansible sends a module as a zip file of sources. In every task, zipimport compiles each file to find its name, and again
to run it. This file imports only the standard library, because it runs before those files can be imported.
"""

from __future__ import annotations

import _imp
import hashlib
import marshal
import os
import sys
import zipimport
from contextlib import suppress
from functools import lru_cache, partial
from importlib.util import MAGIC_NUMBER
from types import CodeType
from typing import Callable

# kubespray.yml creates this directory. Only root can do that, and a reboot removes it.
CACHE = "/run/k8n-bytecode"


def enable() -> None:
    """Make zipimport reuse its last compilation. For root, also keep all of them in CACHE, if that exists."""
    compile_source = getattr(zipimport, "_compile_source", None)
    if compile_source is not None:
        if os.geteuid() == 0 and os.path.isdir(CACHE):
            compile_source = partial(cached, CACHE, compile_source)
        vars(zipimport)["_compile_source"] = lru_cache(1)(compile_source)


def cached(
    directory: str, compile_source: Callable[..., CodeType], path: str, source: bytes, *more: object
) -> CodeType:
    """Return the code of `source`. The key covers all that it depends on, so no entry is ever out of date."""
    key = hashlib.sha256(MAGIC_NUMBER + bytes([sys.flags.optimize]) + source)
    name = os.path.join(directory, key.hexdigest())
    with suppress(OSError, EOFError, TypeError, ValueError), open(name, "rb") as stored:
        code: CodeType = marshal.loads(stored.read())
        # The zip file has another path in each task.
        _imp._fix_co_filename(code, path)  # type: ignore[attr-defined] # importlib calls it too
        return code
    code, part = compile_source(path, source, *more), f"{name}.{os.getpid()}"
    with suppress(OSError):
        with open(part, "wb") as file:
            marshal.dump(code, file)
        os.replace(part, name)
    return code

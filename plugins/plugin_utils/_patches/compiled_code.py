# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A cache of compiled templates that all processes of a run share.

Ansible evaluates each task in a new process per host, so compiled code is normally lost. Here, the first process that
compiles a template saves the code in a temporary directory, which child runs use too.
"""

from __future__ import annotations

import hashlib
import os
import re
from contextlib import suppress
from functools import lru_cache
from types import CodeType
from typing import Any

from ansible.plugins.loader import filter_loader, test_loader
from jinja2 import Environment, FileSystemBytecodeCache
from jinja2.bccache import Bucket

from . import shared

# The environment options that affect the compiled code, in addition to the environment's class.
_OPTIONS = (
    "block_start_string", "block_end_string", "variable_start_string", "variable_end_string",
    "comment_start_string", "comment_end_string", "line_statement_prefix", "line_comment_prefix",
    "trim_blocks", "lstrip_blocks", "newline_sequence", "keep_trailing_newline",
    "optimized", "autoescape", "is_async",
)  # fmt: skip

# The file name format of Jinja2's bytecode cache.
_FILE = re.compile(r"__jinja2_([0-9a-f]{64})\.cache")

# The in-memory cache, which forked workers inherit.
_codes: dict[str, CodeType] = {}
# The modification time of the directory when take_in() last scanned it for compiled templates.
_seen = 0


def _files() -> FileSystemBytecodeCache:
    return FileSystemBytecodeCache(str(shared.directory("k8n-templates")))


def take_in() -> None:
    """Load the code that other processes have compiled, so that workers forked from now on inherit it."""
    global _seen
    with suppress(OSError):
        directory = _files().directory
        changed = os.stat(directory).st_mtime_ns
        if changed != _seen:
            environment = Environment()
            for name in os.listdir(directory):
                if match := _FILE.fullmatch(name):
                    kept(environment, match[1])
            _seen = changed


def kept(environment: Environment, key: str) -> CodeType | None:
    """Return the cached code for `key`, or None."""
    if key not in _codes:
        bucket = Bucket(environment, key, key)
        # Ignore every error in reading the cache file; the caller then compiles the template itself. If an exception
        # escaped, Ansible would conclude that the string is not a template.
        with suppress(Exception):
            _files().load_bytecode(bucket)
        if bucket.code is not None:
            _codes[key] = bucket.code
    return _codes.get(key)


def keep(environment: Environment, key: str, code: CodeType) -> None:
    bucket = Bucket(environment, key, key)
    bucket.code = _codes[key] = code
    with suppress(Exception):
        _files().dump_bytecode(bucket)


def key_of(environment: Environment, source: str, *more: Any) -> str:
    """Return the cache key for a template. It covers everything that affects the code, plus the values in `more`."""
    finalize = environment.finalize
    how = _words(
        type(environment).__module__,
        type(environment).__qualname__,
        tuple(getattr(environment, option) for option in _OPTIONS),
        # Identify the finalize function by its name and not by the object, because with native Jinja2 types each
        # environment has a new one.
        getattr(finalize, "__module__", None),
        getattr(finalize, "__qualname__", finalize),
        tuple(sorted(environment.extensions)),
        # Include the plugin directories, because a role may override a filter or test with one that takes different
        # arguments.
        tuple(tuple(loader._extra_dirs) for loader in (filter_loader, test_loader)),
        *more,
    )
    return hashlib.sha256(how + source.encode("utf-8", "surrogatepass")).hexdigest()


@lru_cache(maxsize=None)
def _words(*how: Any) -> bytes:
    return repr(how).encode()

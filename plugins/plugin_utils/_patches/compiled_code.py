# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The code of a run's templates, which all its processes share.

Ansible evaluates a task in a process of its own for each host, and what that process has compiled ends with it. Here
the first process that compiles a template leaves its code in the run's temporary directory, which Ansible makes for
this user alone and removes at the end of a run that is not killed.
"""

from __future__ import annotations

import hashlib
import os
import re
from contextlib import suppress
from functools import lru_cache
from types import CodeType
from typing import Any

from ansible import constants as C
from ansible.plugins.loader import filter_loader, test_loader
from jinja2 import Environment, FileSystemBytecodeCache
from jinja2.bccache import Bucket

# What changes the code of a text, beside the class of the environment.
_OPTIONS = (
    "block_start_string", "block_end_string", "variable_start_string", "variable_end_string",
    "comment_start_string", "comment_end_string", "line_statement_prefix", "line_comment_prefix",
    "trim_blocks", "lstrip_blocks", "newline_sequence", "keep_trailing_newline",
    "optimized", "autoescape", "is_async",
)  # fmt: skip

# As Jinja2 names what it keeps.
_FILE = re.compile(r"__jinja2_([0-9a-f]{64})\.cache")

# Of this process and of those that it forks later.
_codes: dict[str, CodeType] = {}
# When the directory had last changed before it was looked through.
_seen = 0


def take_in() -> None:
    """Have what other processes have compiled at hand for those that are forked from now on."""
    global _seen
    with suppress(OSError):
        changed = os.stat(C.DEFAULT_LOCAL_TMP).st_mtime_ns
        if changed != _seen:
            environment = Environment()
            for name in os.listdir(C.DEFAULT_LOCAL_TMP):
                if match := _FILE.fullmatch(name):
                    kept(environment, match[1])
            _seen = changed


def kept(environment: Environment, key: str) -> CodeType | None:
    """The code that a process of this run has left."""
    if key not in _codes:
        bucket = Bucket(environment, key, key)
        # Without a file to read or room to write one, each process compiles for itself as it always did. Whatever
        # else is wrong with a file: Ansible would take an error here for a text that is no template.
        with suppress(Exception):
            FileSystemBytecodeCache(C.DEFAULT_LOCAL_TMP).load_bytecode(bucket)
        if bucket.code is not None:
            _codes[key] = bucket.code
    return _codes.get(key)


def keep(environment: Environment, key: str, code: CodeType) -> None:
    bucket = Bucket(environment, key, key)
    bucket.code = _codes[key] = code
    with suppress(Exception):
        FileSystemBytecodeCache(C.DEFAULT_LOCAL_TMP).dump_bytecode(bucket)


def key_of(environment: Environment, source: str, *more: Any) -> str:
    """What stands for a text's code: whatever changes the code is in it, and more that the caller knows of."""
    finalize = environment.finalize
    how = _words(
        type(environment).__module__,
        type(environment).__qualname__,
        tuple(getattr(environment, option) for option in _OPTIONS),
        # By name: in native mode each environment has a new one.
        getattr(finalize, "__module__", None),
        getattr(finalize, "__qualname__", finalize),
        tuple(sorted(environment.extensions)),
        # A role may bring another filter or test of the same name, which is called with other arguments.
        tuple(tuple(loader._extra_dirs) for loader in (filter_loader, test_loader)),
        *more,
    )
    return hashlib.sha256(how + source.encode("utf-8", "surrogatepass")).hexdigest()


@lru_cache(maxsize=None)
def _words(*how: Any) -> bytes:
    return repr(how).encode()

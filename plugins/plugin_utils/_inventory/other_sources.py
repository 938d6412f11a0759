# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Warn if the variables under `vars: {all: ...}` reach the hosts of other inventory sources."""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterable, Iterator, Sequence

from .._text.outside import printable
from .._text.words import some

# The entries of an inventory directory that Ansible skips, whatever its settings are.
_NOT_SOURCES = r"^\.|^(host_vars|group_vars|vars_plugins)$"
_LONGEST = 2000


def read_later(
    path: str, sources: Iterable[str], extensions: Iterable[str], patterns: Iterable[str]
) -> list[str]:
    """Return the sources that Ansible parses after the file `path`.

    `extensions` and `patterns` are Ansible's settings for the files to skip in an inventory directory.
    """
    skipped = [_NOT_SOURCES, *patterns, *(f"{re.escape(each)}$" for each in extensions)]
    files = [*_expanded(sources, skipped)]
    real = [os.path.realpath(each) for each in files]
    own = os.path.realpath(path)
    start = real.index(own) if own in real else len(files)
    return [file for file, each in zip(files[start:], real[start:], strict=True) if each != own]


def _expanded(sources: Iterable[str], skipped: Sequence[str]) -> Iterator[str]:
    for source in map(os.path.expanduser, sources):
        if not os.path.isdir(source):
            yield source
        elif os.access(source, os.R_OK):
            names = sorted(os.listdir(source))
            kept = (name for name in names if not any(re.search(each, name) for each in skipped))
            yield from _expanded((os.path.join(source, name) for name in kept), skipped)


def warning(
    file: str, names: Collection[str], hosts: Sequence[str], later: Sequence[str], has_ipv4: bool
) -> str:
    """Return the warning about the variables `names`, or "" if they reach no other host.

    `hosts` are the other hosts so far. Those of the `later` sources are not known yet.
    """
    reached = [some(hosts)] if hosts else []
    reached += [f"any other hosts in {some(later)}"] if later else []
    if not names or not reached:
        return ""
    return printable(
        f"{file}: vars, all: the group all gets {some(names)}, which also affects {' and '.join(reached)}."
        f" For the cluster's hosts only, replace the key all with '{'0.0.0.0/0' if has_ipv4 else '::/0'}'."
        " For every host, move the variables to group_vars/all.",
        _LONGEST,
    )

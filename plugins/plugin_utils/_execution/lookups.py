# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Start child runs from the deprecated lookups, which are used in the `hosts` keyword of a play."""

from __future__ import annotations

import sys
from collections.abc import Callable
from pathlib import Path

from ansible import context
from ansible.errors import AnsibleError
from ansible.utils.display import Display

from .._ansible.refused import RefusedError

_READ_ONLY = ("check", "syntax", "listhosts", "listtasks", "listtags")
# Path -> (its mtime after the run, the error). Needed because Ansible evaluates a play's hosts several times.
_finished: dict[Path, tuple[int, str]] = {}


def run_once(path: Path, run: Callable[[], object]) -> None:
    """Call `run`, unless it has already run for this version of the file. Raises AnsibleError."""
    if any(map(context.CLIARGS.get, _READ_ONLY)):
        return
    version, error = _finished.get(path, (-1, ""))
    if version != _version(path):
        error = ""
        sys.stdout.flush()
        try:
            # Keeps the progress callback from drawing its line into the child's output.
            with Display()._lock:
                run()
        except RefusedError as exc:
            error = exc.msg
        _finished[path] = (_version(path), error)
    if error:
        raise AnsibleError(error)


def _version(path: Path) -> int:
    return path.stat().st_mtime_ns if path.is_file() else 0

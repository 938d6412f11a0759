# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run playbooks from the deprecated lookup plugins, which are evaluated in the `hosts` keyword of a play."""

from __future__ import annotations

import sys
from collections.abc import Callable
from pathlib import Path

from ansible import context
from ansible.errors import AnsibleError
from ansible.utils.display import Display

from .._ansible.refused import RefusedError

_READ_ONLY = ("check", "syntax", "listhosts", "listtasks", "listtags")
# Maps the file of each finished run to (the file's mtime after the run, the error or ""). It prevents a second run,
# because Ansible evaluates a play's `hosts` several times.
_finished: dict[Path, tuple[int, str]] = {}


def run_once(path: Path, run: Callable[[], object]) -> None:
    """Call `run`, unless it has already been called for `path` and that file is unchanged. Raises AnsibleError."""
    if any(map(context.CLIARGS.get, _READ_ONLY)):
        return
    version, error = _finished.get(path, (-1, ""))
    if version != _version(path):
        error = ""
        sys.stdout.flush()
        try:
            # Hold Display's lock, so that the progress callback does not draw its status line into the output of `run`.
            with Display()._lock:
                run()
        except RefusedError as exc:
            error = exc.msg
        _finished[path] = (_version(path), error)
    if error:
        raise AnsibleError(error)


def _version(path: Path) -> int:
    return path.stat().st_mtime_ns if path.is_file() else 0

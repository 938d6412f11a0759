# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Get the version of a binary that Kubespray installed."""

from __future__ import annotations

import re
from pathlib import Path

from .._commands import CommandTimeoutError, run, run_read_only, timed_out
from .files import text

_TAG = re.compile(r"^ +[^\s-]\S*:([\w.-]+) \\$", re.MULTILINE)
_SCRIPT_BYTES = 4096


def version_output(program: Path | str, seconds: float, retry: bool = False) -> str:
    """Return the first line of `--version`, or the image tag of a wrapper script. Empty if there is none.

    If `retry` is true, a timeout is retried with a longer limit, and then raises CommandTimeoutError.
    """
    script = text(program, _SCRIPT_BYTES) or ""
    # With etcd_deployment_type docker, etcd is a wrapper script that would start the member's container even for
    # --version. Read the image tag from the script instead of running it.
    if script.startswith("#!") and "docker run " in script:
        tag = _TAG.search(script)
        return tag.group(1) if tag else ""
    request = {"kind": "command", "argv": [str(program), "--version"]}
    done = run_read_only(request, seconds) if retry else run(request, seconds)
    if retry and timed_out(done):
        raise CommandTimeoutError(f"{Path(program).name} --version", seconds)
    return done["stdout"].partition("\n")[0] if done["rc"] == 0 else ""

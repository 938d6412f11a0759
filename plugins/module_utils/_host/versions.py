# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The version of a program that Kubespray has put on the host."""

from __future__ import annotations

import re
from pathlib import Path

from .._commands import run
from .files import text

_TAG = re.compile(r"^ +[^\s-]\S*:([\w.-]+) \\$", re.MULTILINE)
_SCRIPT_BYTES = 4096


def said_by(program: Path | str, seconds: float) -> str:
    """The first line of its --version, or the tag of the image that it would start; empty where it says none."""
    script = text(program, _SCRIPT_BYTES) or ""
    # With etcd_deployment_type docker, etcd is a script that starts the member's container, whatever it is asked.
    if script.startswith("#!") and "docker run " in script:
        tag = _TAG.search(script)
        return tag.group(1) if tag else ""
    done = run({"kind": "command", "argv": [str(program), "--version"]}, seconds)
    return done["stdout"].partition("\n")[0] if done["rc"] == 0 else ""

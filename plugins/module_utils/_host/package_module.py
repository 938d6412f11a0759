# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Try what Ansible's apt module does before it installs anything: import python3-apt and open apt's cache."""

from __future__ import annotations

import os
import re
import shutil
import sys
from typing import Any, Mapping

from .._commands import CommandTimeoutError, run_read_only, timed_out
from .output import output

_SECONDS = 5.0
_MAX_ERROR = 300
# An apt check that skips the package lists, so it takes milliseconds, and the cache files, so it writes nothing.
_CHECK = (
    *("apt-get", "--simulate", "check", "-o", "Dir::State::lists=/nonexistent"),
    *("-o", "Dir::Cache::pkgcache=", "-o", "Dir::Cache::srcpkgcache="),
)
_IMPORT = "import sys, apt_pkg; print('%d.%d' % sys.version_info[:2])"
_BINDINGS = "/usr/lib/python3/dist-packages/apt"
# Ansible's apt module respawns under the first of these interpreters that has python3-apt.
_SYSTEM_PYTHONS = ("/usr/bin/python3", "/usr/bin/python")
# Matches a repository URL, capturing only its scheme and host for display: it can contain a password, or a token in its
# path.
_URL = re.compile(r"(\w+://)(?:\S*@)?([^/\s]*)\S*")


def collect(_wants: Mapping[str, Any]) -> dict[str, Any]:
    """Return "apt" (whether it is installed), "error" (apt's first error, or "") and "python".

    "python" is the Python version that can import python3-apt: "" if none can, None if the package is not installed
    yet.
    """
    if not (shutil.which("apt-get") and shutil.which("dpkg")):
        return {"apt": False, "error": "", "python": None}
    return {
        "apt": True,
        "error": _error(),
        "python": _python() if os.path.isdir(_BINDINGS) else None,
    }


def _error() -> str:
    done = run_read_only({"kind": "command", "argv": [*_CHECK]}, _SECONDS)
    if timed_out(done):
        raise CommandTimeoutError("apt-get check", _SECONDS)
    if done["rc"] == 0:
        return ""
    error = re.search(r"^E: (.+)", done["stderr"], re.MULTILINE)
    return _URL.sub(r"\1\2", error[1])[:_MAX_ERROR] if error else f"exit status {done['rc']}"


def _python() -> str:
    versions = (
        output([python, "-B", "-c", _IMPORT], _SECONDS, 100)
        for python in (sys.executable, *_SYSTEM_PYTHONS)
    )
    return next(filter(None, versions), "").strip()

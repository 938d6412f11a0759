# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Describe why a collector (a function that reads data on a host) failed.

Each message starts with CRASH or TIMEOUT, so that the control node can tell the two apart.
"""

from __future__ import annotations

from .._commands import CommandTimeoutError

CRASH = "Internal error, a bug in k8n.cluster: "
TIMEOUT = "Timeout on the host: "


def describe(exc: BaseException) -> str:
    """Return the error message for an exception that a collector raised."""
    if isinstance(exc, CommandTimeoutError):
        return f"{TIMEOUT}{exc}"
    # Imported only here, since it is slow to load.
    import traceback

    # The exception's text is left out: it may contain a proxy password.
    frames = traceback.extract_tb(exc.__traceback__)
    frame = [each for each in frames if "module_utils" in each.filename][-1]
    path = frame.filename.rpartition("module_utils")[2][1:]
    return f"{CRASH}{type(exc).__name__} at {path}:{frame.lineno}"

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read the state of Calico that Kubespray asserts before it changes anything."""

from __future__ import annotations

import os
import re
from typing import Any

from .._commands import CommandTimeoutError
from .ask import BARE, AskError, ask, read

_TIMEOUT_SECONDS = 10.0
_CLIENT = re.compile(r"^Client Version: *(v?\d+\.\d+\.\d+)", re.MULTILINE)


def pools(bin_dir: str) -> dict[str, Any] | None:
    """Return the spec of each IP pool by name, or None without Kubespray's calicoctl.sh. Raises AskError."""
    program = f"{bin_dir}/calicoctl.sh"
    if not os.path.exists(program):
        return None
    listed = ask([program, "get", "ipPool", "-o", "json"], _TIMEOUT_SECONDS)
    return {each["metadata"]["name"]: each["spec"] for each in listed["items"] or ()}


def version(bin_dir: str) -> str | None:
    """Return the version of calicoctl, which Kubespray takes for that of Calico. Raises AskError."""
    program = f"{bin_dir}/calicoctl.sh"
    if not os.path.exists(program):
        return None
    try:
        found = _CLIENT.search(read([*BARE, program, "version"], _TIMEOUT_SECONDS))
    except CommandTimeoutError as exc:
        raise AskError(str(exc)) from exc
    return found[1] if found else None

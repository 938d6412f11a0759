# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The directories in which an operation and its child runs keep what they have compiled."""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path

from ansible import constants as C

_VARIABLE = "K8N_SHARED_CACHES"
# Take the variable out of the environment: other programs that this run starts may have other code.
_INHERITED = os.environ.pop(_VARIABLE, "")


def _root() -> str:
    """Return the first run's temporary directory. Ansible makes it private, and removes it unless the run is killed."""
    return _INHERITED or C.DEFAULT_LOCAL_TMP


def directory(name: str) -> Path:
    path = Path(_root(), name)
    with suppress(OSError):
        path.mkdir(exist_ok=True)
    return path


def environment() -> dict[str, str]:
    """Return the environment for a child run that has this run's Ansible and collections, and runs alone."""
    return {_VARIABLE: _root()}

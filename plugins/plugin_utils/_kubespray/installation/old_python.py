# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Build the error for a control node whose Python is too old for this collection.

This file and its imports must run on Python 3.8.
"""

from __future__ import annotations

import os
import platform
import shlex
import sys

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Command,
    Fix,
    on_control_node,
)

from ..collection import DEFAULT_CORE
from . import install_commands, pythons
from .core_pythons import CORE_PYTHONS


def refusal(oldest: int) -> Fix:
    """Return the error, with commands that install Ansible for Python 3.`oldest` or later."""
    low, high = CORE_PYTHONS[DEFAULT_CORE]
    installed = [
        python
        for python in pythons.on_this_machine(os.environ.get("PATH", ""))
        if python.venv and python.version >= (3, oldest)
    ]
    commands = []
    if installed:
        # Prefer a Python that can also run Kubespray, so that controller needs no download.
        best = max(installed, key=lambda each: (low <= each.version[1] <= high, each.version))
        commands.append(_new_environment(shlex.quote(best.path), best.version[1], ""))
    else:
        for method in install_commands.for_python(low, high):
            commands += [*method.commands, _new_environment(method.python, method.minor, "Then")]
    return Fix(
        f"k8n.cluster needs Python 3.{oldest} or later on the control node, but Ansible runs on Python "
        f"{platform.python_version()} ({sys.executable}). Nothing was changed. Install Ansible in a new virtual "
        "environment, then repeat your command in that shell.",
        commands,
    )


def _new_environment(python: str, minor: int, purpose: str) -> Command:
    venv = f"~/start-3.{minor}"
    return on_control_node(
        f"{python} -m venv {venv} && . {venv}/bin/activate && pip install ansible-core",
        purpose=purpose,
    )

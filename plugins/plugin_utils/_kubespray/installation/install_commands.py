# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Build commands that install software on the control node, using only the programs that it already has.

This file must run on Python 3.8: see old_python.py.
"""

from __future__ import annotations

import importlib.util
import shlex
import shutil
import subprocess
import sys
from collections.abc import Iterator
from typing import NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Command, on_control_node

# Maps each package manager to the user who runs it. Homebrew refuses root.
_MANAGERS = {"apt-get": "root", "dnf": "root", "zypper": "root", "brew": ""}
# Fedora, Amazon Linux 2023 and the RHEL family from 8 to 10 all package this minor version.
_DNF_MINOR = 12
_UV_VENV = "~/uv-venv"


class Method(NamedTuple):
    """Commands that install Python 3.`minor`. Afterwards, the shell text `python` starts that interpreter."""

    commands: list[Command]
    python: str
    minor: int


def for_package(name: str) -> Command:
    """Return the command that installs a package that has the same name in all distributions."""
    for manager, user in _MANAGERS.items():
        if shutil.which(manager):
            return on_control_node([manager, "install", name], user=user)
    return on_control_node(
        ["apt-get", "install", name], user="root", purpose="For Debian or Ubuntu"
    )


def for_python(low: int, high: int) -> list[Method]:
    """Return alternative methods to install a Python from 3.`low` to 3.`high`. The last one needs no root."""
    methods: list[Method] = []
    for tool, steps, python, minor in _methods(range(high, low - 1, -1)):
        first = f"Or with {tool}" if methods else f"With {tool}"
        commands = [
            on_control_node(line, user=user, purpose=first if user == steps[0][1] else "Then")
            for line, user in steps
        ]
        methods.append(Method(commands, python, minor))
    return methods


def _methods(minors: range) -> Iterator[tuple[str, list[tuple[str, str]], str, int]]:
    """Yield the tool, its command lines with their users, the resulting interpreter and its minor version."""
    offered, newest = apt_packages(), minors[0]
    if minor := next((each for each in minors if f"python3.{each}-venv" in offered), None):
        name = f"python3.{minor}"
        yield "apt", [(f"apt-get install {name} {name}-venv", "root")], name, minor
    if shutil.which("dnf") and _DNF_MINOR in minors:
        name = f"python3.{_DNF_MINOR}"
        yield "dnf", [(f"dnf install {name}", "root")], name, _DNF_MINOR
    version = f"3.{newest}"
    if shutil.which("brew"):
        yield "Homebrew", [(f"brew install python@{version}", "")], f"python{version}", newest
    if shutil.which("pyenv"):
        python = f'"$(pyenv prefix {version})/bin/python"'
        yield "pyenv", [(f"pyenv install {version}", "")], python, newest
    uv, steps = "uv", []
    if not shutil.which(uv):
        uv = f"{_UV_VENV}/bin/uv"
        if offered and not importlib.util.find_spec("ensurepip"):
            steps.append((f"apt-get install python3.{sys.version_info[1]}-venv", "root"))
        create = f"{shlex.quote(sys.executable)} -m venv {_UV_VENV}"
        steps.append((f"{create} && {_UV_VENV}/bin/pip install uv", ""))
    steps.append((f"{uv} python install {version}", ""))
    yield "uv", steps, f'"$({uv} python find --system {version})"', newest


def apt_packages() -> list[str]:
    """Return the python3.* package names that apt offers, or [] without apt."""
    if not shutil.which("apt-cache"):
        return []
    done = subprocess.run(
        ["apt-cache", "pkgnames", "python3."], capture_output=True, check=False, text=True
    )
    return done.stdout.split()

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the Python interpreters on this machine, and choose one for the ansible-core that Kubespray requires.

This file must run on Python 3.8: see old_python.py.
"""

from __future__ import annotations

import contextlib
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Command, Fix

from ..collection import EXAMPLE, Kubespray
from . import install_commands
from .core_pythons import CORE_PYTHONS

# The import can fail only in ansible-test's import check, because ansible-core itself depends on packaging.
with contextlib.suppress(ImportError):
    from packaging.specifiers import SpecifierSet

# The system Python is preferred, because it gets the distribution's security updates.
SYSTEM = Path("/usr/bin")
# The directory for downloaded Pythons, relative to the cluster directory.
HOME = Path(".k8n") / "python"
UNSUITABLE = "No installed Python is compatible with this Kubespray; see the error above."
_HOMES = (".pyenv/versions/*/bin", ".local/share/uv/python/*/bin", ".local/bin")
_NAME = re.compile(r"python3(\.[0-9]+)?")
_PROBE = """
import importlib.util, json, sys, sysconfig
print(json.dumps({
    "path": getattr(sys, "_base_executable", None) or sys.executable,
    "version": sys.version_info[:3],
    "venv": all(importlib.util.find_spec(name) for name in ("venv", "ensurepip")),
    "usual": sys.implementation.name == "cpython" and not sysconfig.get_config_var("Py_GIL_DISABLED"),
}))
"""
_PROBE_SECONDS = 20


class PythonError(Exception):
    """No Python can run this Kubespray. The message includes the fix."""


class MissingError(PythonError):
    """No suitable Python is installed. `why` has the required and the found versions, and `commands` install one."""

    def __init__(self, why: str, commands: list[Command]) -> None:
        super().__init__(
            Fix(f"{why} Install a supported Python, then run the playbook again.", commands)
        )
        self.why, self.commands = why, commands


@dataclass(frozen=True)
class Python:
    """A working interpreter. For a Python in a venv, `path` is the base interpreter."""

    path: str
    version: tuple[int, int, int]
    # True if it can create a venv. On Debian that requires a separate package.
    venv: bool
    # False for PyPy and free-threaded builds, for which some of Kubespray's pinned packages are unavailable.
    usual: bool = True

    @property
    def text(self) -> str:
        return ".".join(map(str, self.version))


def probe(path: str) -> Python | None:
    """Run the interpreter at `path` and describe it. Return None if it is not a working Python."""
    try:
        done = subprocess.run(
            [path, "-I", "-c", _PROBE],
            capture_output=True,
            check=True,
            cwd="/",
            timeout=_PROBE_SECONDS,
        )
        found = json.loads(done.stdout)
        major, minor, micro = found["version"]
        # Default to True: if `path` is a wrapper script that prints its own JSON, this key may be missing.
        usual = found.get("usual", True)
        return Python(_target(str(found["path"])), (major, minor, micro), found["venv"], usual)
    except (OSError, ValueError, KeyError, subprocess.SubprocessError):
        return None


def _target(path: str) -> str:
    """Return the file that `path` links to. Some of uv's builds cannot create a venv if started through a link.

    Links to directories are kept if possible: Homebrew's path through opt/ survives an upgrade, unlike its target.
    """
    real = os.path.realpath(path)
    while os.path.islink(path) and os.path.exists(path):
        path = os.path.normpath(os.path.join(os.path.dirname(path), os.readlink(path)))
        if os.path.realpath(path) != real:
            return real
    return path


def in_cluster_directory(directory: Path) -> list[Python]:
    """Return the working Pythons that were downloaded into a cluster directory."""
    paths = sorted((directory / HOME).glob("cpython-*/bin/python3"))
    # Skip uv's link for each minor version. It is absolute, so in a copied directory it leads to the original.
    return [*filter(None, (probe(str(path)) for path in paths if not path.parents[1].is_symlink()))]


def on_this_machine(search_path: str) -> list[Python]:
    """Return the working standard CPython builds: system, `search_path` (like PATH), pyenv, uv and the current one."""
    folders = [SYSTEM, *(Path(folder) for folder in search_path.split(":") if folder)]
    for pattern in _HOMES:
        folders += sorted(Path.home().glob(pattern))
    if pyenv := os.environ.get("PYENV_ROOT"):
        folders += sorted(Path(pyenv).glob("versions/*/bin"))
    # Keyed by resolved path, so that each interpreter is probed only once.
    names = {str(Path(sys.executable).resolve()): sys.executable}
    for folder in reversed(folders):
        with contextlib.suppress(OSError):
            for file in sorted(folder.iterdir(), reverse=True):
                if _NAME.fullmatch(file.name):
                    names[str(file.resolve())] = str(file)
    found: dict[str, Python] = {}
    for name in names.values():
        python = probe(name)
        if python and python.usual:
            found.setdefault(str(Path(python.path).resolve()), python)
    return list(found.values())


def bounds(window: SpecifierSet) -> tuple[int, int | None]:
    """Return the lowest and highest Python 3 minor version for the ansible-core range `window`.

    For an ansible-core newer than CORE_PYTHONS, use the newest entry's minimum and no maximum. pip checks the actual
    requirement during installation.
    """
    fitting = [minors for core, minors in CORE_PYTHONS.items() if _holds(window, core)]
    if not fitting:
        return max(low for low, _high in CORE_PYTHONS.values()), None
    return min(low for low, _high in fitting), max(high for _low, high in fitting)


def is_too_old(window: SpecifierSet) -> bool:
    """Return whether the range allows only ansible-core versions older than those in CORE_PYTHONS."""
    first = int(next(iter(CORE_PYTHONS)).partition(".")[2])
    return not any(_holds(window, f"2.{minor}") for minor in range(first, first + 50))


def _holds(window: SpecifierSet, core: str) -> bool:
    """Return whether the range contains any patch release of the minor version `core`."""
    return any(window.contains(f"{core}.{patch}") for patch in range(100))


def wanted(
    kubespray: Kubespray, asked_for: str, search_path: str, directory: Path | None = None
) -> Python:
    """Choose the Python for a Kubespray: `asked_for` if given, else the best installed one. Raises PythonError.

    `directory` is the cluster directory that will use it.
    """
    window = kubespray.ansible_core
    if is_too_old(window):
        raise PythonError(
            f"Kubespray {kubespray.version} requires ansible-core {kubespray.window}; this collection runs on "
            f"{next(iter(CORE_PYTHONS))} and later. Choose a newer Kubespray, such as {EXAMPLE}."
        )
    pythons = [*filter(None, [probe(asked_for)])] if asked_for else on_this_machine(search_path)
    if directory and not asked_for:
        # Never depend on the Python of another cluster directory, which may be deleted.
        shared = (python for python in pythons if f"/{HOME}/" not in python.path)
        pythons = [*in_cluster_directory(directory), *shared]
    chosen = choose(pythons, window)
    if chosen is None:
        low, high = bounds(window)
        span = f"3.{low} or later" if high is None else f"3.{low} to 3.{high}"
        found = [
            f"{python.text} ({python.path}{'' if python.venv else ', without venv'})"
            for python in sorted(pythons, key=lambda python: python.version)
        ]
        raise MissingError(
            f"Kubespray {kubespray.version} requires ansible-core {kubespray.window}, which runs on Python {span} "
            f"with venv; found {', '.join(found) or 'none'}.",
            commands(window),
        )
    return chosen


def choose(pythons: Iterable[Python], window: SpecifierSet) -> Python | None:
    """Return the best compatible Python, or None. System Pythons come first, then newer versions."""
    low, high = bounds(window)
    fitting = [
        python
        for python in pythons
        if python.venv and low <= python.version[1] and (high is None or python.version[1] <= high)
    ]
    fitting.sort(key=lambda python: python.version, reverse=True)
    fitting.sort(key=lambda python: Path(python.path).parent != SYSTEM)
    return fitting[0] if fitting else None


def commands(window: SpecifierSet) -> list[Command]:
    """Return alternative commands that install a Python for the ansible-core range `window` on this machine."""
    low, high = bounds(window)
    methods = install_commands.for_python(low, high or low)
    return [command for method in methods for command in method.commands]

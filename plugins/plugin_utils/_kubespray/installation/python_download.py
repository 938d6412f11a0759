# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Download a Python into a cluster directory with uv, without root.

The Python is outside the Kubespray installations, so that an upgrade or a rollback needs no second download.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix

from ..._text import secrets
from ..._text.outside import printable
from ..collection import Kubespray
from . import proxy, pythons

_SECONDS = 900
_ERROR_LINES, _ERROR_COLUMNS = 8, 400
# A wheel for exactly one Python version, unlike cp311-abi3 or py3-none.
_BINARY_WHEEL = re.compile(r"-cp3([0-9]+)-cp3\1-")
_LOCKED_UV = re.compile(r"^uv==.*$", re.MULTILINE)


class _StepError(Exception):
    """One step of the download failed. The message has the cause and the settings that can fix it."""


@dataclass(frozen=True)
class Sources:
    """The options of the controller role that say where packages come from. An empty string means not set."""

    wheelhouse: str = ""
    lock_file: str = ""
    proxy: str = ""


def minor(kubespray: Kubespray, wheelhouse: str) -> int:
    """Return the Python 3 minor version to download: the newest suitable one, preferably with wheels available."""
    low, high = pythons.bounds(kubespray.ansible_core)
    suitable = set(range(low, (high or low) + 1))
    names = " ".join(path.name for path in Path(wheelhouse).glob("*.whl")) if wheelhouse else ""
    with_wheels = {int(each) for each in _BINARY_WHEEL.findall(names)}
    return max(suitable & with_wheels or suitable)


def install(kubespray: Kubespray, directory: Path, sources: Sources) -> pythons.Python:
    """Download a Python for `kubespray`. The caller holds the directory's installation lock. Raises PythonError."""
    home, version = directory / pythons.HOME, f"3.{minor(kubespray, sources.wheelhouse)}"
    # Not in the system's temporary directory, which may be mounted noexec.
    scratch = home / ".uv"
    is_new = not home.exists()
    try:
        shutil.rmtree(scratch, ignore_errors=True)
        scratch.mkdir(parents=True)
        _download(shutil.which("uv") or _install_uv(scratch, sources), version, scratch, sources)
        found = pythons.choose(pythons.in_cluster_directory(directory), kubespray.ansible_core)
        if found is None:
            raise _StepError(
                f"uv installed it, but it does not start. Check that {home} is not mounted noexec."
            )
    except (_StepError, OSError) as exc:
        if is_new:
            shutil.rmtree(home, ignore_errors=True)
        raise pythons.PythonError(
            Fix(
                f"Cannot download Python {version}: {exc}\nOr install a suitable Python yourself. Then run the "
                "playbook again.",
                pythons.commands(kubespray.ansible_core),
            )
        ) from exc
    finally:
        shutil.rmtree(scratch, ignore_errors=True)
    return found


def _download(uv: str, version: str, scratch: Path, sources: Sources) -> None:
    # Variables instead of options, because an older uv rejects an unknown option. They keep uv out of the user's home.
    environment = {
        "UV_PYTHON_INSTALL_DIR": str(scratch.parent),
        "UV_PYTHON_BIN_DIR": str(scratch / "links"),
        "UV_CACHE_DIR": str(scratch / "cache"),
        "NO_COLOR": "1",
    }
    advice = (
        "Behind a proxy, set controller_proxy. Without internet access, set the environment variable "
        "UV_PYTHON_INSTALL_MIRROR: see docs/install.md."
    )
    # With --reinstall, uv replaces an earlier download that no longer starts.
    command = [uv, "python", "install", "--reinstall", f"cpython@{version}"]
    _run("uv", command, environment, sources, advice)


def _install_uv(scratch: Path, sources: Sources) -> str:
    """Install uv into a temporary virtual environment, and return its path."""
    found = pythons.on_this_machine(os.environ.get("PATH", ""))
    base = max((each for each in found if each.venv), key=lambda each: each.version, default=None)
    if base is None:
        raise _StepError("uv is not installed, and no Python has the venv module to install it.")
    wanted = ["uv"]
    if sources.lock_file:
        text = Path(sources.lock_file).read_text(encoding="utf-8", errors="replace")
        locked = _LOCKED_UV.findall(text.replace("\\\n", " "))
        if not locked:
            raise _StepError(
                f"controller_lock_file has no hash for uv. Add uv to {sources.lock_file}."
            )
        (scratch / "uv.txt").write_text("\n".join(locked), encoding="utf-8")
        wanted = ["--require-hashes", "-r", str(scratch / "uv.txt")]
    advice = (
        "Behind a proxy, set controller_proxy. Without internet access, set controller_wheelhouse."
    )
    if sources.wheelhouse:
        wanted += ["--no-index", "--find-links", sources.wheelhouse]
        advice = f"Add a wheel of uv for this machine to {sources.wheelhouse}."
    venv = scratch / "venv"
    _run("venv", [base.path, "-I", "-m", "venv", str(venv)], {}, sources, "Install uv into PATH.")
    pip = [str(venv / "bin" / "python"), "-I", "-m", "pip", "install", "--quiet", "--no-user"]
    _run("pip", [*pip, "--only-binary", ":all:", *wanted], {}, sources, advice)
    return str(venv / "bin" / "uv")


def _run(
    name: str, command: Sequence[str], environment: Mapping[str, str], sources: Sources, advice: str
) -> None:
    try:
        done = subprocess.run(
            command,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            check=False,
            text=True,
            errors="replace",
            timeout=_SECONDS,
            env={**os.environ, **proxy.environment(sources.proxy), **environment},
        )
    except subprocess.TimeoutExpired as exc:
        raise _StepError(f"{name} did not finish in {_SECONDS} s. {advice}") from exc
    if done.returncode:
        output = proxy.redacted(done.stdout, proxy.secrets(sources.proxy))
        lines = secrets.without_url_secrets(output).splitlines()[-_ERROR_LINES:]
        shown = "".join(f"  | {printable(line, _ERROR_COLUMNS)}\n" for line in lines)
        raise _StepError(f"{name} exited with status {done.returncode}.\n{shown}{advice}")

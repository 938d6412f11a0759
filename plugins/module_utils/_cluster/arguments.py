# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Test whether Kubernetes binaries accept feature gates, flags and admission plugins, without starting a server."""

from __future__ import annotations

import os
import re
import shutil
import tempfile
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any, Iterator, Mapping

from .._commands import run, timed_out
from .ask import BARE, AskError, do

_GATE_ERROR = re.compile(r"(?:unrecognized feature gate|cannot set feature gate)[^\"\n]*")
# The exit statuses of env for a binary that it cannot execute or find.
_NOT_STARTED = (126, 127)


class _UnavailableError(Exception):
    """The host has no usable copy of the binary yet."""


def attempt(trial: Mapping[str, Any], bin_dir: str) -> dict[str, str]:
    """Test the arguments of `trial` on its binary, and return a dictionary with one of three keys.

    "rejected" has the rejected arguments, and is empty if there are none. "unavailable" has the reason why the host
    does not have the binary. "error" has the reason why a binary that the host has gave no answer.
    """
    source = trial["source"]
    try:
        if not source:
            raise _UnavailableError("the location of the binary is not known before the run")
        binary = (
            _downloaded(_download_or_installed(trial, bin_dir), bin_dir)
            if source.startswith("/")
            else _in_image(trial["component"], source, bin_dir)
        )
        with binary as path:
            if "Kubernetes v" not in (version := _output(path, "--version")):
                raise AskError(f"--version printed no Kubernetes version: {version.strip()[-200:]}")
            return {"rejected": ", ".join(_ask(path, trial))[:500]}
    except _UnavailableError as exc:
        return {"unavailable": str(exc)}
    except (AskError, OSError) as exc:
        return {"error": str(exc)}


def _ask(binary: str, trial: Mapping[str, Any]) -> list[str]:
    names = trial["names"]
    if trial["kind"] == "flags":
        return [
            f"--{name}"
            for name in names
            if "unknown flag" in _output(binary, f"--{name}=", "--version")
        ]
    if trial["kind"] == "plugins":
        known = re.findall(r"\w+", _output(binary, "--help"))
        return [name for name in names if name not in known]
    # `stop` makes the binary exit right after it has validated the feature gates. With --version the kubelet would exit
    # before that, so it gets a configuration file that does not exist.
    stop = "--config=/dev/null/none" if trial["component"] == "kubelet" else "--version"
    return _GATE_ERROR.findall(_output(binary, f"--feature-gates={','.join(names)}", stop))[:1]


def _output(*argv: str) -> str:
    """Return a binary's output. Raises AskError if it did not run to its end, because silence would pass the test."""
    done = run({"kind": "command", "argv": [*BARE, *argv]}, 60.0, 2**20)
    if timed_out(done) or done["rc"] < 0 or done["rc"] in _NOT_STARTED:
        raise AskError(f"exit status {done['rc']}: {done['stderr'][-200:] or 'no output'}")
    return f"{done['stdout']}\n{done['stderr']}"


def _download_or_installed(trial: Mapping[str, Any], bin_dir: str) -> str:
    """Return the path of the download. If a reboot has deleted it, the installed binary of that version will do."""
    download, installed = str(trial["source"]), f"{bin_dir}/{trial['component']}"
    if os.path.exists(download):
        return download
    with suppress(AskError):
        if f"v{trial.get('version')}" in _output(installed, "--version").split():
            return installed
    return download


@contextmanager
def _downloaded(source: str, bin_dir: str) -> Iterator[str]:
    """Yield the path of a downloaded binary, or of a temporary copy if it cannot be executed in place."""
    if not os.path.exists(source):
        raise _UnavailableError(f"{source} is not downloaded yet")
    # Do not execute a file that another user owns: the default download directory is under /tmp, where anyone can
    # create files. Kubespray verifies the file and takes ownership.
    if any(os.lstat(each).st_uid != os.geteuid() for each in (source, os.path.dirname(source))):
        raise _UnavailableError(f"{source} or its directory belongs to another user")
    if os.access(source, os.X_OK):
        yield source
        return
    # Hardened hosts mount /tmp noexec. The file system of bin_dir must allow execution, or the cluster could not run.
    parent = next(
        (each for each in (Path(bin_dir), *Path(bin_dir).parents) if each.is_dir()), Path("/")
    )
    with tempfile.TemporaryDirectory(prefix=".k8n-", dir=str(parent)) as directory:
        copy = shutil.copyfile(source, os.path.join(directory, os.path.basename(source)))
        os.chmod(copy, 0o700)
        yield copy


@contextmanager
def _in_image(component: str, image: str, bin_dir: str) -> Iterator[str]:
    """Yield the path of the component's binary in a mount of its image, which does not inherit noexec from /run."""
    if not os.path.exists(f"{bin_dir}/ctr"):
        raise _UnavailableError("containerd is not installed")
    images = [f"{bin_dir}/ctr", "-n", "k8s.io", "images"]
    target = tempfile.mkdtemp(prefix="k8n-", dir="/run")
    try:
        do([*images, "mount", image, target], _UnavailableError)
        if not os.path.isfile(binary := f"{target}/usr/local/bin/{component}"):
            raise _UnavailableError(f"the image {image} has no /usr/local/bin/{component}")
        yield binary
    finally:
        with suppress(AskError):
            do([*images, "unmount", "--rm", target], AskError)
        with suppress(OSError):
            os.rmdir(target)

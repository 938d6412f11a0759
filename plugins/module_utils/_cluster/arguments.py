# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Test whether Kubernetes binaries accept feature gates, flags and admission plugins, without starting a server."""

from __future__ import annotations

import os
import re
import tempfile
from contextlib import contextmanager, suppress
from typing import Any, Iterator, Mapping

from .._commands import run
from .ask import BARE, AskError, do

_GATE_ERROR = re.compile(r"(?:unrecognized feature gate|cannot set feature gate)[^\"\n]*")


def rejected(trial: Mapping[str, Any], bin_dir: str) -> str | None:
    """Return the arguments that the binary rejects: empty if there are none, None if the binary cannot be run."""
    try:
        with _binary(trial["component"], trial["source"], bin_dir) as binary:
            return (
                ", ".join(_ask(binary, trial))[:500]
                if "Kubernetes v" in _output(binary, "--version")
                else None
            )
    except (AskError, OSError):
        return None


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
    done = run({"kind": "command", "argv": [*BARE, *argv]}, 60.0, 2**20)
    return f"{done['stdout']}\n{done['stderr']}"


@contextmanager
def _binary(component: str, source: str, bin_dir: str) -> Iterator[str]:
    """Yield the path of the component's binary. `source` is a downloaded file or a container image."""
    if source.startswith("/"):
        # Do not execute a file that another user owns: the default download directory is under /tmp, where anyone can
        # create files.
        if any(os.lstat(each).st_uid != os.geteuid() for each in (source, os.path.dirname(source))):
            raise AskError(f"{source} belongs to another user")
        yield source
        return
    images, target = (
        [f"{bin_dir}/ctr", "-n", "k8s.io", "images"],
        tempfile.mkdtemp(prefix="k8n-", dir="/run"),
    )
    try:
        do([*images, "mount", source, target], AskError)
        yield f"{target}/usr/local/bin/{component}"
    finally:
        with suppress(AskError):
            do([*images, "unmount", "--rm", target], AskError)
        os.rmdir(target)

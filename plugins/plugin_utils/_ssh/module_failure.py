# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Explain why a module failed to run on a host although the SSH login succeeded."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._hostname import prepare
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    Problem,
    block,
    on_control_node,
    on_host,
)

from .unreachable import relevant_lines

NO_PYTHON = re.compile(
    r"python[\d.]*'?: (\S+: )?(not found|command not found|No such file or directory)"
    r"|module interpreter '[^']*' was not found"
)
# Matches the errors of a host whose Python is too old: ansible-core's own messages, and the SyntaxError of a Python
# that cannot parse ansible-core.
_OLD_PYTHON = re.compile(r"requires a minimum of Python|Ansible requires Python|^SyntaxError: ")
# Python's errors if Ansible has no directory or disk space to unpack a module.
_NO_SPACE = re.compile(r"No usable temporary directory|No space left on device")
_NO_TMPDIR = "Failed to create temporary directory"
_TMPDIR_RESULT = re.compile(r"exited with result \d+.*", re.DOTALL)


def one_line(text: str) -> str:
    """Return the last meaningful line of `text` without its final period, or "" if there is none."""
    lines = relevant_lines(text)
    return lines[-1].rstrip(".") if lines else ""


def module_failure(result: Mapping[str, Any], host: str = "all") -> Problem:
    """Return the problem for a module that failed before it could return its own result."""
    # If the module printed invalid output, Ansible's own msg is uninformative, so use the output.
    keys = ("module_stderr", "module_stdout") if "module_stdout" in result else ("msg",)
    streams = [str(result.get(key) or "") for key in keys]
    lines = [line for stream in streams for line in relevant_lines(stream)]
    if missing := next(filter(NO_PYTHON.search, lines), None):
        return _python(f"Ansible cannot find Python on this host: {missing.rstrip('.')}.")
    if old := next(filter(_OLD_PYTHON.search, reversed(lines)), None):
        return _python(f"This host's Python is too old for this Ansible: {old.rstrip('.')}.")
    said = next((line for line in map(one_line, streams) if line), "they produce no output")
    message = f"Ansible's modules do not run on this host: {said}."
    if _NO_SPACE.search(said):
        return block(
            "probe_failed",
            message,
            "Check the free space, mount options and permissions of the temporary directories.",
            [
                on_host(
                    "df -h /tmp /var/tmp ~; ls -ld /tmp /var/tmp ~",
                    user="the SSH user",
                    purpose=DIAGNOSE,
                )
            ],
        )
    return probe_failed(message, host)


def _python(message: str) -> Problem:
    return block(
        "python_missing",
        message,
        "Run the playbook k8n.cluster.prepare, which installs Python, or set "
        "ansible_python_interpreter for this host if Python is installed at another path.",
        [prepare()],
    )


def probe_failed(message: str, host: str = "all") -> Problem:
    """Return the problem for a host on which no further checks can run."""
    return block(
        "probe_failed",
        message,
        "Correct the error that a verbose ping reports.",
        [
            on_control_node(
                ["ansible", host, "-m", "ansible.builtin.ping", "-vvvv"], purpose=DIAGNOSE
            )
        ],
    )


def no_tmpdir(text: str) -> Problem | None:
    """Return a problem if this connection error really means that Ansible cannot create its temporary directory."""
    if _NO_TMPDIR not in text:
        return None
    result = _TMPDIR_RESULT.search(text)
    said = one_line(result[0]) if result else one_line(text)
    return block(
        "probe_failed",
        f"Ansible cannot create its temporary directory on this host: mkdir {said}.",
        "Check the free space, mount options and permissions of the SSH user's home directory, or set "
        "ansible_remote_tmp to a writable directory.",
        [on_host("df -h ~; ls -ld ~ ~/.ansible", user="the SSH user", purpose=DIAGNOSE)],
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read a static pod's last error from its log files, which works while the API server is down."""

from __future__ import annotations

import glob
import json
import os
import re

_MAX_READ = 65536
_MAX_TEXT = 1000
# klog, then etcd's JSON, then containerd's logfmt. etcd reports an invalid flag as a warning with an error.
_SEVERITIES = tuple(
    map(
        re.compile,
        (
            r'^(Error:|panic:|containerd: |F\d{4})|"level":"(fatal|panic)"|level=fatal',
            r'^E\d{4}|"level":"error"|level=error',
            r'"level":"warn".*"error":',
        ),
    )
)


def exit_message(name: str, logs: str = "/var/log/pods") -> str | None:
    """Return the line of the container's latest log that best explains its exit, or None if there is no log."""
    paths = glob.glob(f"{logs}/kube-system_{name}-*/{name}/*.log")
    newest = sorted(((modified(path), path) for path in paths), reverse=True)
    for _when, path in newest[:2]:
        lines = tail(path)
        if telling := most_relevant(lines):
            return telling[:_MAX_TEXT]
    return None


def modified(path: str) -> float:
    try:
        return os.stat(path).st_mtime
    except OSError:
        return 0.0


def tail(path: str) -> list[str]:
    """The last lines that the container wrote."""
    lines = (" ".join(message(line).split()) for line in last_lines(path))
    return [line for line in lines if line]


def last_lines(path: str) -> list[str]:
    """Return the last lines of a log file, as the container runtime wrote them."""
    try:
        with open(path, "rb") as file:
            file.seek(max(0, os.fstat(file.fileno()).st_size - _MAX_READ))
            text = file.read(_MAX_READ).decode("utf-8", "replace")
    except OSError:
        return []
    return text.splitlines()


def message(line: str) -> str:
    """Return the message of a log line. containerd and CRI-O prefix it with a timestamp, a stream and a tag."""
    if not line.startswith("{"):
        return "".join(line.split(" ", 3)[3:])
    # Docker's JSON log format. The first line may be truncated.
    try:
        return str(json.loads(line)["log"])
    except (KeyError, ValueError):
        return ""


def most_relevant(lines: list[str]) -> str:
    """Pick the line that best explains an exit: the last one of the highest severity, or else a plain last line.

    A plain line that the program outlived, such as a deprecation notice, explains nothing.
    """
    for severity in _SEVERITIES:
        if found := next(filter(severity.search, reversed(lines)), None):
            return found
    last = "".join(lines[-1:])
    return "" if last[1:5].isdigit() or last.startswith("{") else last

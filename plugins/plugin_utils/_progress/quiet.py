# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Recognize Kubespray's internal debug output and expected Ansible warnings, which go only to the log."""

from __future__ import annotations

import re
from collections.abc import Sequence
from functools import lru_cache
from pathlib import Path

# The current and the former name of the role that all of Kubespray's plays start with.
_DEFAULTS_ROLES = ("kubespray_defaults", "kubespray-defaults")
# The words that make a message of a Kubespray debug task worth showing. Other messages go only to the log: they mostly
# dump variables, since Kubespray reports errors with assertions.
_IMPORTANT = re.compile(r"\b(?:warn|deprecat|fail|error)", re.I)
_COLLECTION = Path(__file__).resolve().parents[3]
_WARNING = re.compile(r"\[WARNING\]: ?")
_HARMLESS_ANYWHERE = re.compile(
    # Groups that Kubespray's plays name, and that an inventory need not have.
    r"Could not match supplied host pattern, ignoring: (?:bastion|calico_rr|_kubespray_\w+)\b"
    # Kubespray itself defines a variable named `serial`, for the number of nodes to upgrade at once.
    r"|Found variable using reserved name:? '?serial\b"
    # Harmless: Ansible has created the directory itself.
    r"|Module remote_tmp \S+ did not exist and was created "
)
_HARMLESS_IN_KUBESPRAY = re.compile(
    # Kubespray runs `find` on directories that not every host has, so this warning is expected.
    r"Skipped '[^']*' path due to this access issue: '[^']*' is not a directory"
    # Kubespray sets the proxy environment even for raw tasks, which do not need it.
    r"|raw module does not support the environment keyword"
)


@lru_cache(maxsize=4096)
def of_kubespray(task_path: str) -> bool:
    """Return True if the task at FILE:LINE belongs to Kubespray, whether installed or in a checkout."""
    for folder in Path(task_path).parents:
        if folder.name == "roles":
            return any((folder / role).is_dir() for role in _DEFAULTS_ROLES)
        if folder.name == "playbooks" and (folder.parent / "roles").is_dir():
            return any((folder.parent / "roles" / role).is_dir() for role in _DEFAULTS_ROLES)
    return False


def of_collection(task_path: str) -> bool:
    """Return True if the task at FILE:LINE belongs to this collection."""
    parents = Path(task_path).resolve().parents
    return any(_COLLECTION / each in parents for each in ("playbooks", "roles"))


def message(task_path: str, lines: Sequence[str]) -> bool:
    """Return True if a debug task's message should go only to the log."""
    text = " ".join(lines).strip()
    return of_kubespray(task_path) and not (" " in text and _IMPORTANT.search(text))


def warning(text: str, task_path: str) -> bool:
    """Return True if `text` is an expected warning for the task at `task_path`, and should go only to the log."""
    if not _WARNING.match(text.lstrip()):
        return False
    said = _WARNING.sub("", " ".join(text.split()), count=1)
    return bool(
        _HARMLESS_ANYWHERE.match(said)
        or (_HARMLESS_IN_KUBESPRAY.match(said) and of_kubespray(task_path))
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read tasks and variables from the files of Kubespray's roles."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ..._ansible.templates import trusted
from ..index import source


def tasks(path: Path) -> list[dict[str, Any]]:
    """Return the top-level tasks of a file, without descending into blocks, or [] if the file does not exist."""
    content = _content(path) if path.is_file() else []
    return [task for task in content if isinstance(task, dict)] if isinstance(content, list) else []


def variables(path: Path) -> dict[str, Any]:
    """Return the variables of a file, or {} if the file does not exist."""
    content = _content(path) if path.is_file() else {}
    return content if isinstance(content, dict) else {}


def _content(path: Path) -> Any:
    return as_templates(source.document(path))


def as_templates(value: Any) -> Any:
    """Mark the strings in a value as trusted templates. ansible-core 2.19 and later renders only trusted strings."""
    if isinstance(value, dict):
        return {key: as_templates(part) for key, part in value.items()}
    if isinstance(value, list):
        return [as_templates(part) for part in value]
    return trusted(value) if isinstance(value, str) and "{" in value else value

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Parse one file of Kubespray. Ansible's own loader would take ten times as long."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

import yaml

# The key that stores each task's line number.
LINE = "__line__"
BLOCKS = ("block", "rescue", "always")
# Matches a possible variable name. `downloads.NAME` counts as one name, so that a role that reads one entry of that
# shared mapping is not taken to read them all.
_WORD = re.compile(r"\bdownloads\.\w+|[A-Za-z_]\w*")


class Loader(yaml.CSafeLoader if hasattr(yaml, "CSafeLoader") else yaml.SafeLoader):  # type: ignore[misc]  # chosen at run time
    """Reads Ansible's own tags, such as !vault and !unsafe, as strings."""


Loader.add_multi_constructor("!", lambda loader, suffix, node: str(node.value))


def words_of(text: str) -> frozenset[str]:
    """Return every word in `text` that could be a variable name."""
    return frozenset(_WORD.findall(text))


def sets(task: Mapping[str, Any]) -> set[str]:
    """The names of the variables that a task sets."""
    found = {task["register"]} if isinstance(task.get("register"), str) else set()
    for key in ("set_fact", "ansible.builtin.set_fact"):
        if isinstance(task.get(key), Mapping):
            found |= {str(name) for name in task[key]} - {"cacheable"}
    return found


def parse(text: str) -> dict[str, Any]:
    """Parse YAML into a dict with either "content" or "error", plus the "line" on which that starts."""
    try:
        loader = Loader(text)
        node = loader.get_single_node()
        if node is None:
            return {"content": None, "line": 1}
        content = loader.construct_document(node)
    except yaml.MarkedYAMLError as exc:
        return {"error": exc.problem, "line": exc.problem_mark.line + 1 if exc.problem_mark else 1}
    except (ValueError, yaml.YAMLError) as exc:
        return {"error": str(exc), "line": None}
    _number(node, content)
    return {"content": content, "line": node.start_mark.line + 1}


def _number(node: yaml.Node, tasks: Any) -> None:
    for entry, task in zip(node.value, tasks) if isinstance(tasks, list) else ():
        if isinstance(task, dict):
            task[LINE] = entry.start_mark.line + 1
            for key, value in entry.value:
                if key.value in BLOCKS:
                    _number(value, task[key.value])

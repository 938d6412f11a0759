# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the Kubespray tasks and handlers that delete or restart something; destructive.yml classifies them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from collections.abc import Set as AbstractSet
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path
from typing import Any

import yaml

from ..._text.fixes import Caution
from ..assertions.names import strings
from ..index.parsing import Loader
from ..index.tasks import Playbook, Task
from .conditions import Conditions

_STATE = re.compile(r"absent|restarted|stopped")
_COMMAND = re.compile(
    r"(?<![\w-])(delete|del|rm[pi]?|reset|drain|uninstall|reboot|prune|kill|remove|restart|scale|kubeadm upgrade)\b"
)


def is_destructive(task: Task) -> bool:
    entry = task.entry
    states = [each.get("state") for each in entry.values() if isinstance(each, Mapping)]
    states += [entry.get("loop")] if "item.state" in str(states) else []
    commands = " ".join(strings([entry.get(module) for module in ("command", "shell", "raw")]))
    recreates_claim = "kube" in entry and "pvc" in task.name.lower()
    return bool(
        "reboot" in entry
        or recreates_claim
        or _STATE.search(str(states))
        or _COMMAND.search(commands)
    )


def title(task: Task) -> str:
    return f"{task.source[0].removeprefix('roles/')}: {task.name}"


def decision(task: Task) -> Mapping[str, Any] | None:
    name = title(task)
    return next(
        (each for each in _decisions() if any(fnmatchcase(name, one) for one in each["tasks"])),
        None,
    )


def listed(playbook: Playbook) -> Iterator[tuple[Task, Task]]:
    """Yield (cause, task) for each task or handler that deletes or restarts something.

    For a handler, `cause` is the task that notifies it. Otherwise it is the task itself.
    """
    known: dict[tuple[str, int], list[Task]] = {}
    for task in playbook.tasks:
        if task.source not in known:
            known[task.source] = [*filter(is_destructive, (task, *playbook.notified(task)))]
        yield from (
            (task, task if each.source == task.source else each) for each in known[task.source]
        )


def announcements(
    playbook: Playbook,
    tags: AbstractSet[str],
    changed: AbstractSet[tuple[str, int]],
    conditions: Conditions,
) -> Iterator[str]:
    """Yield the plan's warnings for a run with `tags`, or for a full run if `tags` is empty.

    `changed` holds the (file, line) of the tasks that read a changed setting.
    """
    for cause, task in listed(playbook):
        decided = decision(task) or {
            "announce": f"Not reviewed, and may delete or restart something: {title(task)}.",
            "review": True,
        }
        if (
            "announce" in decided
            and (not tags or cause.runs_with(tags))
            and (cause.source in changed or not decided.get("on_change"))
            and False not in (conditions.runs(cause), conditions.runs(task))
        ):
            yield (Caution if decided.get("review") else str)(decided["announce"])


@cache
def _decisions() -> list[dict[str, Any]]:
    return list(
        yaml.load(Path(__file__).with_suffix(".yml").read_text(encoding="utf-8"), Loader=Loader)
    )

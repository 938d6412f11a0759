# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Decide whether --tags and --limit leave out a playbook of this collection that the user's playbook imports.

If one of our playbooks is itself the command, or this is a child run, the whole command line is meant for the cluster,
and nothing is left out.
"""

from __future__ import annotations

import inspect
import os
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Any

import yaml
from ansible import context
from ansible.inventory.manager import InventoryManager
from ansible.playbook.play import Play

from .._inventory import groups
from .._kubespray import collection
from .._kubespray.index import source
from .._progress.command import INHERITED

_PLAYBOOKS = Path(__file__).resolve().parents[3] / "playbooks"
# With one of these, Ansible may select any task.
_SPECIAL_TAGS = {"all", "always", "tagged", "untagged"}


def by_tags(import_tags: bool = True) -> bool:
    """Return whether --tags may select a task of ours or of Kubespray, other than by the tag always.

    With `import_tags`, the tags that the current play inherits from its imports count too.
    """
    tags = {*context.CLIARGS.get("tags", ())}
    if not tags or tags & _SPECIAL_TAGS or not is_users_playbook():
        return True
    if import_tags and ((play := _current_play()) is None or tags & {*map(str, play.tags)}):
        return True
    try:
        return not tags.isdisjoint(_known_tags())
    except collection.KubesprayError:
        # The tags may select Kubespray's tasks, so the guards must run.
        return True


def is_partial(task: Any) -> bool:
    """Return whether --tags selects only a part of the playbook that `task` belongs to."""
    tags = {*context.CLIARGS.get("tags", ())}
    return bool(tags) and tags.isdisjoint({"all", "untagged", *map(str, task.tags)} - {"always"})


def by_limit(
    loader: Any, inventory: Mapping[str, Sequence[str]], pattern: str | list[str] = ""
) -> bool:
    """Return whether --limit includes a host that matches `pattern`, by default a cluster host."""
    limit = context.CLIARGS.get("subset")
    if not limit or not is_users_playbook():
        return True
    # Lookups have no access to the run's inventory, so copy its groups, as ansible.builtin.inventory_hostnames does.
    manager = InventoryManager(loader, parse=False)
    for group, members in inventory.items():
        manager.add_group(group)
        for host in members:
            manager.add_host(host, group=group)
    manager.subset(limit)
    if pattern:
        return bool(manager.get_hosts(pattern))
    old_names = [name for group in groups.CLUSTER_GROUPS for name in groups.DYNAMIC.get(group, ())]
    cluster = groups.hosts(inventory, (*groups.CLUSTER_GROUPS, *old_names))
    return not {host.name for host in manager.get_hosts()}.isdisjoint(cluster)


def _current_play() -> Any:
    """Return the play whose keywords Ansible is rendering, or None.

    No variable has the tags of a play, and Ansible does not render templates in them, so search the call stack.
    """
    frame = inspect.currentframe()
    while frame:
        if frame.f_code.co_name == "post_validate" and isinstance(
            play := frame.f_locals.get("self"), Play
        ):
            return play
        frame = frame.f_back
    return None


def is_users_playbook() -> bool:
    return INHERITED not in os.environ and not any(
        each.startswith("k8n.cluster.") or _PLAYBOOKS in Path(each).resolve().parents
        for each in context.CLIARGS.get("args", ())
    )


@cache
def _known_tags() -> frozenset[str]:
    """Return the tags in our playbooks and in the installed Kubespray. Raises KubesprayError."""
    loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    documents = [yaml.load(path.read_bytes(), loader) for path in _PLAYBOOKS.rglob("*.yml")]
    if root := collection.find():
        index = source.of(root)
        files = [*index.matching("playbooks/*"), *index.files("tasks", "handlers", "meta")]
        documents += [index.document(file) for file in files if file.endswith(source.YAML)]
    return frozenset(_tags(documents))


def _tags(value: object) -> Iterator[str]:
    if isinstance(value, list):
        for each in value:
            yield from _tags(each)
    elif isinstance(value, Mapping):
        given = value.get("tags", [])
        for each in given if isinstance(given, list) else str(given).split(","):
            yield str(each).strip()
        yield from _tags([*value.values()])

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The --tags values with which to resume an interrupted run of Kubespray's upgrade_cluster.yml."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .collection import damaged
from .contract.declared import Playbook, Role, Tag
from .index import source
from .index.tasks import tag_set


def of_cluster(root: Path) -> list[str]:
    """Return the tags for the cluster-wide plays that follow the first drain in upgrade_cluster.yml.

    Tags that a draining play also has are left out, so that a run with these tags drains no node.
    """
    plays = _from_first_drain(root)
    return sorted(
        set[str]().union(*plays).difference(*(tags for tags in plays if Tag.PRE_UPGRADE in tags))
    )


def from_first_drain(root: Path) -> list[str]:
    """Return the tags of all plays from the first drain on. These skip host preparation and etcd installation."""
    return sorted(set[str]().union(*_from_first_drain(root)))


def _from_first_drain(root: Path) -> list[set[str]]:
    """Return the tags of each play, starting with the first that drains nodes.

    Return [] if those plays have untagged work, which a run with --tags would miss. Raises KubesprayError.
    """
    file = f"playbooks/{Playbook.UPGRADE}.yml"
    plays = source.of(root).entries(file)
    tags = [{tag for role in _roles(play) for tag in tag_set(role.get("tags"))} for play in plays]
    first = next((number for number, each in enumerate(tags) if Tag.PRE_UPGRADE in each), None)
    if first is None:
        raise damaged(f"{root / file}: no play has a role with the tag {Tag.PRE_UPGRADE}.")
    return tags[first:] if all(map(_is_tagged, plays[first:])) else []


def _is_tagged(play: Mapping[str, Any]) -> bool:
    return play.keys().isdisjoint(("import_playbook", "pre_tasks", "tasks", "post_tasks")) and all(
        role.get("tags") or role.get("role") == Role.DEFAULTS for role in _roles(play)
    )


def _roles(play: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    return [each if isinstance(each, Mapping) else {"role": each} for each in play.get("roles", ())]

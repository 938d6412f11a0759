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

import yaml

_DRAIN = "pre-upgrade"


def of_cluster(root: Path) -> list[str]:
    """Return the tags for the cluster-wide plays that follow the first drain in upgrade_cluster.yml.

    Tags that a draining play also has are left out, so that a run with these tags drains no node.
    """
    plays = _from_first_drain(root)
    return sorted(set[str]().union(*plays).difference(*(tags for tags in plays if _DRAIN in tags)))


def from_first_drain(root: Path) -> list[str]:
    """Return the tags of all plays from the first drain on. These skip host preparation and etcd installation."""
    return sorted(set[str]().union(*_from_first_drain(root)))


def _from_first_drain(root: Path) -> list[set[str]]:
    """Return the tags of each play, starting with the first that drains nodes.

    Return [] if those plays have untagged work, which a run with --tags would miss.
    """
    try:
        plays = yaml.safe_load((root / "playbooks/upgrade_cluster.yml").read_bytes())
        tags = [
            {tag for role in play.get("roles", ()) for tag in _listed(role.get("tags", []))}
            for play in plays
        ]
        first = [_DRAIN in each for each in tags].index(True)
        return tags[first:] if all(map(_is_tagged, plays[first:])) else []
    except (OSError, yaml.YAMLError, AttributeError, LookupError, TypeError, ValueError):
        return []


def _is_tagged(play: Mapping[str, Any]) -> bool:
    return play.keys().isdisjoint(("pre_tasks", "tasks", "post_tasks")) and all(
        role.get("tags") or role["role"].endswith("defaults") for role in play["roles"]
    )


def _listed(tags: str | list[str]) -> list[str]:
    return [tags] if isinstance(tags, str) else tags

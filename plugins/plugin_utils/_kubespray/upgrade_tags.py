# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The tags that select the rest of upgrade_cluster.yml on hosts whose nodes are upgraded."""

from __future__ import annotations

from pathlib import Path

import yaml


def of_cluster(root: Path) -> list[str]:
    """Those of the plays that follow the first drain and drain no node. Empty if the playbook has another form."""
    try:
        plays = yaml.safe_load((root / "playbooks/upgrade_cluster.yml").read_bytes())
        tags = [
            {tag for role in play.get("roles", ()) for tag in _listed(role.get("tags", []))}
            for play in plays
        ]
    except (OSError, yaml.YAMLError, AttributeError, TypeError):
        return []
    draining = [each for each in tags if "pre-upgrade" in each]
    later = tags[tags.index(draining[0]) :] if draining else []
    return sorted(set[str]().union(*later).difference(*draining))


def _listed(tags: str | list[str]) -> list[str]:
    return [tags] if isinstance(tags, str) else tags

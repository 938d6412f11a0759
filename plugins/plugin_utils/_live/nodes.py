# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The Node objects of a live cluster."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple


class Pressure(NamedTuple):
    """A node pressure condition whose status is True."""

    type: str
    why: str


class Node(NamedTuple):
    """A Node. `ready` is the status of its Ready condition ("True", "False" or "Unknown"), and `why` is the reason."""

    name: str
    addresses: Sequence[str]
    ready: str = ""
    why: str = ""
    roles: Sequence[str] = ()
    taints: Sequence[str] = ()
    version: str = ""
    cordoned: bool = False
    cordoned_since: str | None = None
    pod_ranges: Sequence[str] = ()
    in_flannel: bool = False
    pressure: Sequence[Pressure] = ()
    os_image: str | None = None


def parse_node(data: Mapping[str, Any]) -> Node:
    """Parse one node of a cluster_probe result."""
    node = Node(**{key: data[key] for key in Node._fields if key in data})
    return node._replace(
        pressure=[Pressure(each["type"], each["why"]) for each in data.get("pressure", ())]
    )

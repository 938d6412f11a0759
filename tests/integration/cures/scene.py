# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The scenario type: a set of independent faults, and a fix for each."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from .cluster import (
    HOSTS,
    Cluster,
    Cure,
)


class Scene(NamedTuple):
    """A test scenario. `make` builds a cluster directory that has several faults.

    Each item of `ways` is one alternative way to repair them all: it maps each reported check id to a function that
    applies the fix.
    """

    make: Callable[[Path], Cluster]
    ways: tuple[Mapping[str, Cure], ...]
    # The ids of further checks that may or may not report a finding, depending on the size of the test machine.
    more: frozenset[str] = frozenset()


def hosts(count: int = 3) -> dict[str, Any]:
    """Return a valid inventory, with each host in its own zone."""
    names = [f"node{number}" for number in range(1, count + 1)]
    first, every = {names[0]: None}, dict.fromkeys(names)
    return {
        "all": {
            "vars": dict(HOSTS),
            "hosts": {
                name: {"ansible_host": f"192.0.{number // 250}.{number % 250}", "k8n_zone": name}
                for number, name in enumerate(names, 2)
            },
            "children": {
                "kube_control_plane": {"hosts": dict(first)},
                "kube_node": {"hosts": dict(every)},
                "etcd": {"hosts": dict(first)},
            },
        }
    }

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Detect localhost in the inventory, which Kubespray does not check for."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block

from ..._inventory import groups as _groups


def problem(groups: Mapping[str, Collection[str]]) -> Problem | None:
    """Return a problem if the inventory lists localhost, else None.

    Ansible's implicit localhost is in no group, so it is not reported.
    """
    if "localhost" not in groups.get("all", ()):
        return None
    inside = [name for name in _groups.CLUSTER_GROUPS if "localhost" in groups.get(name, ())]
    where = f"in the groups {', '.join(inside)}" if inside else "although not in a Kubespray group"
    return block(
        "localhost_in_inventory",
        f"localhost is listed in the inventory, {where}: Kubespray's run_once checks may use its variables instead "
        "of the cluster's, and miss errors.",
        "Give the machine its own name and address in the inventory."
        if inside
        else "Remove localhost from the inventory; Ansible provides it implicitly.",
    )

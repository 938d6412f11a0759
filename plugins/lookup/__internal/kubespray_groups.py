# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: kubespray_groups
short_description: List the groups that Kubespray adds hosts to at run time
author: The k8n maintainers (@k8n)
description:
  - Kubespray's role C(dynamic_groups) creates C(k8s_cluster) and maps old group names, such as C(kube-master), to
    the current ones. This lookup lists the resulting memberships that the inventory lacks, regardless of C(--limit).
  - An old name of a node group is not mapped for a host that Kubespray would leave out of C(k8s_cluster).
    C(inventory_check) reports such hosts.
"""

EXAMPLES = "\n# Only the collection calls this lookup.\n"

from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups


class LookupModule(LookupBase):
    """Return the groups that each host must be added to; see plugin_utils/_inventory/groups."""

    def run(
        self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any
    ) -> list[dict[str, Any]]:
        missing = groups.missing((variables or {}).get("groups", {}))
        return [{"host": host, "groups": names} for host, names in missing.items()]

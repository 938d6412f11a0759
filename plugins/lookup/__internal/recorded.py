# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: recorded
short_description: Tell whether the cluster has state files
author: The k8n maintainers (@k8n)
description:
  - Looks for C(.k8n/deployed.json) beside the inventory.
options:
  _terms:
    description: With V(ca), the file must also have the cluster's CAs.
    type: list
    elements: str
"""

EXAMPLES = "\n# Only the collection calls this lookup.\n"

from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import entry
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed


class LookupModule(LookupBase):
    """Lookup plugin whose logic is in plugin_utils/_execution/entry."""

    def run(
        self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any
    ) -> list[bool]:
        found = entry.recorded()
        return [any(map(deployed.identity, found)) if "ca" in terms else bool(found)]

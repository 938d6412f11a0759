# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: selected
short_description: Tell whether the command line selects an imported playbook
author: The k8n maintainers (@k8n)
description:
  - In a user's playbook, C(--tags) and C(--limit) may be meant for other plays. Use this lookup in the C(hosts) of each
    play that would run nevertheless, because it has the tag C(always), imports a role, or targets C(all).
  - Returns false if C(--tags) names no tag of the import, of this collection or of Kubespray, or if C(--limit) excludes
    the cluster and C(k8n_hosts).
  - Always returns true in a child run, and if a playbook of the collection is named on the command line.
options:
  limit:
    description: Whether to consider C(--limit). Disable it for a play that needs no cluster host.
    type: bool
    default: true
  import_tags:
    description: Whether a tag of the import counts. Disable it outside a play, where those tags are not known yet.
    type: bool
    default: true
"""

EXAMPLES = "\n# Only the collection calls this lookup.\n"

from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import selection


class LookupModule(LookupBase):
    """Lookup plugin whose logic is in plugin_utils/_execution/selection."""

    def run(
        self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any
    ) -> list[bool]:
        self.set_options(direct=kwargs)
        if not selection.by_tags(self.get_option("import_tags")):
            return [False]
        known = variables or {}
        inventory = known.get("groups", {})
        if not self.get_option("limit") or selection.by_limit(self._loader, inventory):
            return [True]
        pattern = self._templar.template(known.get("k8n_hosts", ""))
        return [bool(pattern) and selection.by_limit(self._loader, inventory, pattern)]

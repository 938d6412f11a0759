# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: entry
short_description: Choose between an installation and a plan
author: The k8n maintainers (@k8n)
description:
  - Works while the playbook is parsed, before Ansible has the variables of any host.
options:
  _terms:
    description: The playbook, V(deploy) or V(converge).
    type: list
    elements: str
"""

EXAMPLES = "\n# Only the collection calls this lookup.\n"

from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import entry


class LookupModule(LookupBase):
    """Lookup plugin whose logic is in plugin_utils/_execution/entry."""

    def run(
        self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any
    ) -> list[str]:
        return ["converge" if entry.is_planned(terms[0], self._loader) else "install"]

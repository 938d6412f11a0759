# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: cluster_run
short_description: Run site.yml of a cluster directory (deprecated)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
deprecated:
  removed_in: 1.0.0
  why: A lookup has no task result, and cannot pass passwords or the variables of an import to a child run.
  alternative: Use C(k8n.cluster.cluster_site).
description:
  - When used in the C(hosts) keyword of a play, this lookup acts like C(k8n.cluster.cluster_site) at the start of the
    play and returns C(localhost). If a child run fails, the parent run stops with an error.
  - Nothing runs for an empty string, in check mode, or when Ansible only lists hosts, tasks or tags.
options:
  _terms:
    description: The cluster directory.
    type: list
    elements: string
    required: true
"""

EXAMPLES = r"""
- name: Deploy the cluster from its directory
  hosts: "{{ lookup('k8n.cluster.cluster_run', '/home/me/prod') }}"
  gather_facts: false
  tasks: []
"""

RETURN = r"""
_raw:
  description: Always C(localhost).
  type: list
  elements: string
"""

from functools import partial
from pathlib import Path
from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import lookups, runs
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.parent import Parent


class LookupModule(LookupBase):
    """Run each cluster directory's site.yml once, through plugin_utils/_execution/runs."""

    def run(
        self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any
    ) -> list[str]:
        self.set_options(var_options=variables, direct=kwargs)
        for path in map(Path, filter(None, terms)):
            lookups.run_once(path, partial(runs.site, Parent(self._loader), path))
        return ["localhost"]

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: kubespray_playbook
short_description: Resolve a Kubespray playbook name for import_playbook
author: The k8n maintainers (@k8n)
description:
  - Returns the name of the Kubespray playbook to import, if Kubespray is installed and supports this ansible-core
    version.
  - Otherwise it returns C(check_kubespray), which reports what to install. Because
    M(ansible.builtin.import_playbook) is resolved before any play runs, importing a missing Kubespray directly fails
    with only C(Could not find or access).
options:
  _terms:
    description: Kubespray playbook names, such as V(cluster).
    type: list
    elements: string
    required: true
"""

EXAMPLES = "\n# Only the collection calls this lookup.\n"

from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase
from ansible.release import __version__ as core_version
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection, needs
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import (
    compiled_templates,
    switches,
)


class LookupModule(LookupBase):
    """Resolve playbook names to fully qualified playbooks of the installed Kubespray."""

    def run(
        self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any
    ) -> list[str]:
        self.set_options(var_options=variables, direct=kwargs)
        try:
            kubespray = needs.usable(collection.find(), core_version)
        except collection.KubesprayError:
            return ["k8n.cluster.__internal.check_kubespray"] * len(terms)
        for term in terms:
            if not (kubespray.path / "playbooks" / f"{term}.yml").is_file():
                raise AnsibleLookupError(
                    f"Kubespray {kubespray.version} in {kubespray.path} has no playbook '{term}'."
                )
        # Ansible loads Kubespray's roles next, and its callbacks only afterwards.
        if switches.will_run("compiled_templates"):
            compiled_templates.enable()
        return [f"{collection.COLLECTION}.{term}" for term in terms]

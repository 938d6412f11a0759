# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: kubespray_ssh_args
short_description: Get Kubespray's SSH arguments for a bastion (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - If the inventory has a host named C(bastion), Kubespray's defaults set C(ansible_ssh_common_args) to connect
    through it. This lookup reads that default from the installed Kubespray and evaluates it for the current host, so
    that earlier plays can connect in the same way.
  - If Kubespray is not installed or has no such default, the lookup returns a C(ProxyJump) option for the bastion.
options:
  _terms:
    description: This lookup takes no terms.
    type: list
    elements: string
    default: []
extends_documentation_fragment:
  - k8n.cluster.building_block
"""

EXAMPLES = r"""
- name: Connect to the hosts in the same way as Kubespray
  ansible.builtin.set_fact:
    ansible_ssh_common_args: "{{ lookup('k8n.cluster.kubespray_ssh_args') }}"
  when:
    - "'bastion' in groups['all']"
    - ansible_ssh_common_args is undefined
"""

RETURN = r"""
_raw:
  description: The SSH arguments as a single string.
  type: list
  elements: string
"""

from typing import Any

from ansible.errors import AnsibleError, AnsibleLookupError
from ansible.plugins.lookup import LookupBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.templates import trusted
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection

_VARIABLE = "ansible_ssh_common_args"
_OWN = (
    "-o ProxyJump={{ hostvars['bastion']['ansible_user'] }}@{{ hostvars['bastion']['ansible_host'] }}"
    ":{{ hostvars['bastion']['ansible_port'] | default(22) }}"
)


class LookupModule(LookupBase):
    """Render the installed Kubespray's default for ansible_ssh_common_args."""

    def run(
        self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any
    ) -> list[str]:
        self.set_options(var_options=variables, direct=kwargs)
        root = collection.find()
        try:
            text = collection.role_default_text(root, _VARIABLE) if root else None
        except collection.KubesprayError:
            text = None
        try:
            return [str(self._templar.template(trusted(text or _OWN))).strip()]
        except AnsibleError as exc:
            raise AnsibleLookupError(
                "Cannot build Kubespray's SSH proxy command for the inventory host bastion: "
                f"{' '.join(str(exc).split())}. Set ansible_host and ansible_user for bastion."
            ) from exc

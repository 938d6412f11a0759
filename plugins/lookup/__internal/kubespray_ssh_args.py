# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: kubespray_ssh_args
short_description: Get the SSH arguments for a bastion
author: The k8n maintainers (@k8n)
description:
  - If the inventory has a host named C(bastion), Kubespray's defaults connect through it, but accept any host key for
    it. This lookup returns the same C(ProxyCommand) with the options for host keys that apply to the other hosts.
options:
  _terms:
    description: This lookup takes no terms.
    type: list
    elements: string
    default: []
"""

EXAMPLES = "\n# Only the collection calls this lookup.\n"

import shlex
from typing import Any

from ansible import constants as C
from ansible.errors import AnsibleError, AnsibleLookupError
from ansible.plugins.loader import connection_loader
from ansible.plugins.lookup import LookupBase
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.templates import trusted
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node.values import (
    ssh_options,
)

_OF_HOST_KEYS = ("StrictHostKeyChecking", "UserKnownHostsFile", "GlobalKnownHostsFile")


class LookupModule(LookupBase):
    """Build the value of ansible_ssh_common_args for a host behind the bastion."""

    def run(
        self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any
    ) -> list[str]:
        self.set_options(var_options=variables, direct=kwargs)
        try:
            user, address, port, key = (
                str(self._templar.template(trusted(f"{{{{ {each} }}}}")))
                for each in (
                    "hostvars['bastion']['ansible_user'] | mandatory",
                    "hostvars['bastion']['ansible_host'] | mandatory",
                    "hostvars['bastion']['ansible_port'] | default(22)",
                    "ansible_ssh_private_key_file | default('', true)",
                )
            )
        except AnsibleError as exc:
            raise AnsibleLookupError(
                "Cannot build the SSH proxy command for the inventory host bastion: "
                f"{' '.join(str(exc).split())}. Set ansible_host and ansible_user for bastion."
            ) from exc
        command = ["ssh", *self._host_key_options(variables or {}), "-W", "[%h]:%p", "-p", port]
        command += [*(["-i", key] if key else []), f"{user}@{address}"]
        return [shlex.join(["-o", f"ProxyCommand={shlex.join(command)}"])]

    def _host_key_options(self, variables: dict[str, Any]) -> list[str]:
        # Loading the plugin defines its settings.
        connection_loader.get("ssh", class_only=True)
        arguments, more, is_checked = (
            self._templar.template(
                C.config.get_config_value(
                    name, plugin_type="connection", plugin_name="ssh", variables=variables
                )
            )
            for name in ("ssh_args", "ssh_extra_args", "host_key_checking")
        )
        unchecked = "" if is_checked else "-o StrictHostKeyChecking=no"
        given = ssh_options(f"{arguments or ''} {unchecked} {more or ''}")
        return [
            f"-o{name}={given[name.lower()]}" for name in _OF_HOST_KEYS if name.lower() in given
        ]

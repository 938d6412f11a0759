# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Configure the host's firewall, and accept no facts from its result."""

from __future__ import annotations

from typing import Any

from ansible_collections.k8n.cluster.plugins.plugin_utils._host_module import HostModule
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.outside import printable_lines


class ActionModule(HostModule):
    """Run the host_firewall module on the host, and drop any Ansible facts from its untrusted result."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        # Build the diff on the control node, with control characters escaped. Ansible would print a diff from the
        # untrusted host unescaped.
        if self._task.diff and "after" in result:
            result["diff"] = {
                key: printable_lines(str(result.get(key))) for key in ("before", "after")
            }
        return result

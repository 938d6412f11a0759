# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any, ClassVar

from ansible_collections.k8n.cluster.plugins.module_utils._arguments import FAIL, SUDO
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem
from ansible_collections.k8n.cluster.plugins.plugin_utils._check_action import CheckAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.module_result import kept


class ActionModule(CheckAction):
    """Run the sudo_check module as the SSH user, passing it Ansible's become settings for the host."""

    options: ClassVar = {**SUDO, **FAIL}

    def check(
        self, options: dict[str, Any], variables: dict[str, Any]
    ) -> tuple[dict[str, Any], list[Problem]]:
        told = {**options, "control": self.control(variables)}
        found = self.run_module("sudo_check", told, variables)
        values, problems = self.judged_sudo(found["measured"], options)
        return {**values, **kept(found)}, problems

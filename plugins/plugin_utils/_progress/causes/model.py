# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The class Known, which describes a known cause of a task failure, and commands that several fixes share."""

from __future__ import annotations

import re
from dataclasses import dataclass

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Command,
    Fix,
    on_control_node,
    on_host,
)


@dataclass(frozen=True)
class Known:
    """One cause of a failure. Causes that need different fixes get separate entries.

    `message`, `task` and `path` are regular expressions for the module's output, the task name and its file; an empty
    one matches everything. `fix` may be a Fix. `normal` marks a failure that a successful run ignores.
    """

    message: str
    meaning: str
    fix: str
    task: str = ""
    path: str = ""
    normal: bool = False

    def fits(self, message: str, task: str, path: str) -> bool:
        pairs = (self.path, path), (self.task, task), (self.message, message)
        return all(re.search(pattern, text, re.I | re.M) for pattern, text in pairs)


def journal(unit: str) -> Command:
    return on_host(f"journalctl -u {unit} -n 50 --no-pager")


def playbook(arguments: str, purpose: str = "") -> Command:
    return on_control_node(f"ansible-playbook k8n.cluster.{arguments}", purpose=purpose)


PREFLIGHT = playbook("preflight -b")
VERIFY = playbook("verify -b")
OWN_FAULT = Known(
    "",
    "This is a fault of k8n.cluster, not of your settings or hosts.",
    Fix("Report it, and attach the support bundle.", [playbook("support")]),
)
CLOCK = on_host("timedatectl")
BECOME = "Run the same command with -b, or set ansible_become: true in the inventory."

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Install a cluster that does not exist yet. Only the playbook converge plans this step."""

from __future__ import annotations

from collections.abc import Iterator

from ..context import RunContext
from ..playbooks import DEPLOY, Command
from ..step import Step


class Install(Step):
    what = "install"
    heading = "Install the cluster on {}"
    resumed_by = ""

    def commands(self, context: RunContext) -> Iterator[Command]:
        yield [DEPLOY]

    def advice(self) -> str:
        return "The installation is unfinished. Fix the error above."

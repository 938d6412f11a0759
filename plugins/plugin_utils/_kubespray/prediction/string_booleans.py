# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the Kubespray task that a boolean given as a string makes fail, by evaluating its conditions with Ansible."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from ..index import source
from ..index.parsing import words_of
from ..index.tasks import playbook
from ..settings.booleans import AsText
from ..settings.values import Values
from .conditions import Conditions, prepared


def with_failures(found: Sequence[AsText], root: Path, values: Values) -> list[AsText]:
    """Set `fails` for each variable that makes cluster.yml fail on the host of `values`. Raises KubesprayError."""
    if not found or not (index := source.of(root)).matching("playbooks/cluster.yml"):
        return [*found]
    host, own = str(values.raw("inventory_hostname")), prepared(index, values)
    decided, groups = Conditions(index, own), {"all", *own.raw("group_names")}

    def fails(variable: AsText) -> str:
        corrected = own.beside({variable.name: bool(variable.meant), "inventory_hostname": host})
        for task in playbook(index).tasks:
            pattern = str(task.play.get("hosts"))
            is_selected = (
                words_of(pattern) & groups and not {*"!&"} & {*pattern} and "never" not in task.tags
            )
            if variable.name in task.words and is_selected:
                condition = decided.failing(task, host, index.variables(task.role, "vars"))
                # The string is the cause only if the same condition works with a boolean.
                if condition is not None and corrected.holds(condition) is not None:
                    return ":".join(str(part) for part in task.source if part)
        return ""

    return [each._replace(fails=fails(each)) for each in found]

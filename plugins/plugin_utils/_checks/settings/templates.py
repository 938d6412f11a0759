# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that Kubespray can render its files from the user's variables, and that they can be parsed."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block

from ..._kubespray.prediction import rehearsal
from ..._kubespray.reach import Roles
from ..._kubespray.settings.values import Values
from ..._text.words import some
from ..model import INVENTORY, Check, Stage

CHECKS = (
    Check(
        "template_fails", "Kubespray's configuration files can be rendered and parsed", "block", Stage.INVENTORY,
        INVENTORY,
    ),
)  # fmt: skip


def evaluate(root: Path, hosts: Iterable[Values], given: Collection[str]) -> Iterator[Problem]:
    """`hosts` has the variables of one host of each role, and `given` the names that the user has set."""
    roles, by_variable = Roles(root), dict[str, list[rehearsal.Failure]]()
    for values in hosts:
        for each in rehearsal.failures(roles, values, given):
            by_variable.setdefault(each.variable, []).append(each)
    for name, failures in by_variable.items():
        error = failures[0].error
        missing = error.split()[0] if error.endswith("is not set") else ""
        yield block(
            CHECKS[0].id,
            f"{name} makes Kubespray's {some(dict.fromkeys(each.file for each in failures))} unusable: {error}.",
            f"Set {missing}, or remove {name}."
            if missing
            else f"Correct {name}; Kubespray's defaults and sample show its format. Without it, the file is valid.",
        )

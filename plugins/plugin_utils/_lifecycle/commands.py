# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The runs of Ansible that a step is made of."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from pathlib import Path

from .._kubespray.collection import COLLECTION
from .context import RunContext
from .playbooks import CHECKS, FACTS, KUBESPRAY, extra_vars
from .step import Step


def before_batches(playbook: str) -> list[list[str]]:
    """The arguments of each run that has to come before this playbook runs with a limit."""
    of_kubespray = playbook == KUBESPRAY or playbook.startswith(f"{COLLECTION}.")
    return [FACTS] if of_kubespray else []


def commands(
    step: Step, inventories: Sequence[str], folder: Path, checked: bool = False
) -> list[list[str]]:
    """The arguments of ansible-playbook for each of a step's runs; folder is that of the inventory.

    checked is whether an earlier step has looked at the hosts for the same change of etcd.
    """
    return with_checks(step, step.commands(RunContext(inventories, folder, checked)), folder)


def with_checks(step: Step, runs: Iterable[list[str]], folder: Path) -> list[list[str]]:
    """The runs, with the final check as the step needs it."""
    fetch = step.outdates_kubeconfig and (folder / "artifacts" / "admin.conf").exists()
    again = extra_vars(k8n_fetch_kubeconfig=True) if fetch else []
    return [
        [*run, *again] if run[0] in CHECKS else run
        for run in runs
        if step.verifies or run[0] not in CHECKS
    ]

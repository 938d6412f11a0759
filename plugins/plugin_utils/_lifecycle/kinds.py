# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""All Step subclasses, in the order in which a plan runs them."""

from __future__ import annotations

from collections.abc import Iterable

from .._text.outside import show
from .recovery.steps import reinstall, rejoin, restore
from .step import Step
from .steps import (
    add,
    first,
    forget,
    install,
    join,
    leave,
    remove,
    renew,
    repair,
    restart,
    rollback,
    settings,
    settle,
    upgrade,
    upgrade_etcd,
)

# etcd steps come first, because other steps need the final etcd members. Hosts join before others leave, so that
# evicted pods can be rescheduled. Settings come last, because an earlier step's full Kubespray run may already apply
# them.
KINDS: list[type[Step]] = [
    install.Install,
    rollback.Rollback,
    restore.Restore,
    rejoin.Rejoin,
    reinstall.Reinstall,
    upgrade_etcd.UpgradeEtcd,
    upgrade.Upgrade,
    first.First,
    leave.Leave,
    join.Join,
    settle.Settle,
    repair.Repair,
    add.Add,
    renew.Renew,
    forget.Forget,
    remove.Remove,
    settings.Settings,
    restart.Restart,
]


def named(what: object) -> type[Step]:
    """Return the step kind that has this name in plan.json. Raises ValueError."""
    for kind in KINDS:
        if kind.what == what:
            return kind
    raise ValueError(f"it has a step of the unknown kind {show(what)}")


def in_order(steps: Iterable[Step]) -> list[Step]:
    """Sort steps in the order of KINDS, except that after Add, control plane steps precede all others.

    Each step ends with verify, which fails for as long as the control plane differs from deployed.json.
    """
    additions = KINDS.index(add.Add)

    def position(step: Step) -> tuple[bool, int]:
        index = KINDS.index(type(step))
        return index > additions and not step.control_plane, index

    return sorted(steps, key=position)

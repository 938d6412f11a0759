# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Warn about a Kubernetes version that upstream no longer maintains."""

from __future__ import annotations

import os
from collections.abc import Iterator
from datetime import date

from ansible_collections.k8n.cluster.plugins.module_utils._problems import warn

from ..._kubespray import versions
from ..commands import playbook
from ..model import INVENTORY, Check, Finding, Stage, Unknown
from ..reasons import NO_SETTINGS

CHECK = Check(
    "kube_version_end_of_life",
    "the Kubernetes version has not reached its end of life",
    "warn",
    Stage.INVENTORY,
    INVENTORY,
)
# The environment variable that replaces the current date, so that a report can be reproduced.
DATE = "K8N_END_OF_LIFE_DATE"
# From data/releases/schedule.yaml and eol.yaml of kubernetes/website.
DATES: dict[tuple[int, ...], date] = {
    (1, 31): date(2025, 11, 11),
    (1, 32): date(2026, 2, 28),
    (1, 33): date(2026, 6, 28),
    (1, 34): date(2026, 10, 27),
    (1, 35): date(2027, 2, 28),
    (1, 36): date(2027, 6, 28),
    (1, 37): date(2027, 10, 28),
}


def judge(found: versions.Kubernetes) -> Iterator[Finding]:
    given = os.environ.get(DATE)
    try:
        today = date.fromisoformat(given) if given else date.today()
    except ValueError:
        yield Unknown(CHECK.id, f"{DATE} is {given!r}; write it as YYYY-MM-DD, or unset it.")
        return
    if found.wanted is None or len(versions.minor(found.wanted)) < 2:
        yield Unknown(CHECK.id, NO_SETTINGS)
    elif when := _ended(found.wanted, today):
        message = f"Kubernetes {found.wanted} reached its end of life {when}, and gets no more security fixes."
        if found.known and not _ended(found.known[-1], today):
            fix = f"For a new cluster, set kube_version: {found.known[-1]}."
        else:
            fix = (
                f"Kubespray {found.kubespray} installs no maintained version, so use a newer release for a new "
                "cluster."
            )
        yield warn(
            CHECK.id,
            message,
            f"{fix} Upgrade a deployed cluster one minor version at a time.",
            [playbook("upgrade_path", purpose="To list the upgrades of a deployed cluster")],
        )


def _ended(version: str, today: date) -> str:
    """Return when the version's life ended, or "" if it has not. A version newer than DATES is maintained."""
    minor, oldest = versions.minor(version), min(DATES)
    if minor < oldest:
        return f"before {DATES[oldest]}"
    return f"on {DATES[minor]}" if today > DATES.get(minor, date.max) else ""

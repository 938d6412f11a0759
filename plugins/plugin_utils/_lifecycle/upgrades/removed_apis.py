# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Refuse an upgrade that removes an API which clients still request."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..._kubespray.versions import order
from ..._live.shape import fits
from ..._text.outside import word
from ..._text.words import some
from ..model import Plan
from ..options import CONFIRM

NAME = "removed_apis"
_SHAPE = {"requested": [{"api": str, "removed_in": str}]}
_LIMITS = (
    "The metric covers only requests since each API server started. It does not name clients, and misses manifests "
    "and Helm releases that were not applied in that time."
)


def checked(
    plan: Plan,
    results: Mapping[str, Any],
    servers: Sequence[str],
    target: str,
    confirmed: Collection[str],
) -> Plan:
    """Return the plan, refused or annotated according to the removed APIs that clients request.

    `results` maps hosts to their deprecated_apis results. `target` is the new Kubernetes version.
    """
    seen = {host: results[host]["requested"] for host in servers if fits(results.get(host), _SHAPE)}
    removed = {
        word(each["api"])
        for apis in seen.values()
        for each in apis
        if re.fullmatch(r"\d+\.\d+", each["removed_in"])
        and order(each["removed_in"]) <= order(target)
    }
    found = f"Requested APIs that Kubernetes {target} removes: {some(sorted(removed), 10) or 'none seen'}."
    if removed and NAME not in confirmed:
        fix = (
            "Migrate the clients; the audit log marks their requests with k8s.io/removed-release. "
            f"{_LIMITS} Once they are migrated, add: -e {CONFIRM}={NAME}"
        )
        return plan._replace(steps=(), refused=(*plan.refused, (found, fix)))
    if unseen := [host for host in servers if host not in seen]:
        found += f" The metrics of {some(unseen)} could not be read."
    last = (
        replace(step, effects=(*step.effects, f"{found} {_LIMITS}")) for step in plan.steps[-1:]
    )
    return plan._replace(steps=(*plan.steps[:-1], *last))

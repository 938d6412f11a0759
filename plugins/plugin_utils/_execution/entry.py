# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Decide whether deploy and converge run all of Kubespray, or change the cluster by a plan."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

from ansible import context
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.utils.vars import load_extra_vars

from .._inventory import deployed
from .._progress.command import INHERITED, STEP

UNPROTECTED = "k8n_unprotected"


def recorded() -> list[Path]:
    """Return the directories of this run's inventory sources that have a record of a cluster."""
    found = []
    for name in context.CLIARGS.get("inventory") or ():
        source = Path(os.path.abspath(os.path.expanduser(name)))
        if source.is_dir():
            found += [path.parents[1] for path in source.glob(f"**/{deployed.FILE}")]
        elif os.path.isfile(source) and os.path.lexists(source.parent / deployed.FILE):
            found.append(source.parent)
    return found


def is_unprotected(loader: Any) -> bool:
    """Return whether Kubespray may apply changed settings directly: in a step of a plan, or on the user's request."""
    return STEP in os.environ or bool(
        boolean(load_extra_vars(loader).get(UNPROTECTED, False), strict=False)
    )


def is_planned(playbook: str, loader: Any) -> bool:
    """Return whether `playbook`, which is deploy or converge, goes through a plan.

    converge plans even an installation, to refuse an existing cluster without a record. up has just created the
    directory, so it installs directly, as deploy does.
    """
    if is_unprotected(loader):
        return False
    return bool(recorded()) or (playbook == "converge" and INHERITED not in os.environ)

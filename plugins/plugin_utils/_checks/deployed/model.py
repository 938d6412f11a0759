# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Constants and helpers shared by the checks of a deployed cluster."""

from __future__ import annotations

from collections.abc import Iterable

from ..._live.addresses import ADDRESSES, addresses, hosts_of, normal
from ..._live.cluster import Cluster
from ..._text.words import some
from ..model import DEPLOYED, Check, Stage

__all__ = ["ADDRESSES", "Cluster", "addresses", "hosts_of", "normal"]

# Used instead of a host name for findings about the whole cluster.
CLUSTER = "(cluster)"
PULL = "If a colleague has changed the cluster, this clone is out of date: run git pull."
# The command that records the live state as the expected state.
ADOPT = "ansible-playbook k8n.cluster.adopt -b"
PLAN, APPLY = "ansible-playbook k8n.cluster.plan -b", "ansible-playbook k8n.cluster.apply -b"


def deployed(
    check_id: str, title: str, severity: str, stage: Stage = Stage.NODES, escalates: bool = False
) -> Check:
    """Declare a check of a deployed cluster."""
    return Check(check_id, title, severity, stage, DEPLOYED, escalates=escalates)


def listed(names: Iterable[str], most: int = 5) -> str:
    """Join at most `most` names for a message; the full list may have thousands."""
    return some(names, most)

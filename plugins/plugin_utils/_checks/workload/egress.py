# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that pods reach the external destinations that their hosts reach.

A failure is only a warning, because a network policy may block that traffic on purpose.
"""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.k8n.cluster.plugins.module_utils._problems import warn
from ansible_collections.k8n.cluster.plugins.module_utils._workload import states

from ..deployed.model import deployed, listed
from ..model import Finding, Skipped, Unknown
from . import startup
from .records import Workload

CHECKS = (
    deployed(
        "pod_egress_failed",
        "pods reach the registry and the name servers that their host reaches",
        "warn",
    ),
)
ID = CHECKS[0].id


def evaluate(workload: Workload) -> Iterator[tuple[str, Finding]]:
    """Yield (host, finding) for each node whose test pod cannot reach a destination that the host itself reaches."""
    broken = {each.source for each in workload.probes if each.failed}
    for host, outcome in workload.nodes.items():
        tried = workload.egress.get(host, ())
        failed = [f"{each['destination']} ({each['error']})" for each in tried if each["error"]]
        if outcome.state != states.RUNNING:
            yield host, startup.without_pod(ID, outcome)
        elif not tried:
            yield host, Skipped(ID, "the host itself reaches no registry or name server over IPv4.")
        elif failed and host in broken:
            yield host, Unknown(ID, "traffic inside the cluster fails too.")
        elif failed:
            fix = (
                "If no network policy intends this, check the network plugin's masquerading, such as nat_outgoing for "
                "Calico. If only the name fails, check upstream_dns_servers."
            )
            yield (
                host,
                warn(
                    ID,
                    f"This host reaches destinations that its pods do not: {listed(failed)}.",
                    fix,
                ),
            )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the hosts' clocks agree, because certificates, tokens and leases depend on them."""

from __future__ import annotations

from collections.abc import Iterator
from statistics import median

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, on_host

from ..model import Finding, Stage, Unknown
from .model import Cluster, deployed

HOST_CHECKS = (deployed("clock_off", "the clock matches the other hosts", "block", Stage.NETWORK),)
CLUSTER_CHECKS = ()
CHECKS = HOST_CHECKS

_ID = HOST_CHECKS[0].id
# The allowed clock offset. judge() adds the duration of the probe to it, because the hosts do not all read their clocks
# at the same moment.
_ALLOWED_SECONDS = 60.0


def judge(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Yield (host, finding) for each host whose clock differs too much from the others.

    Every host was probed between the start of the run and now. The reference time is the median of all clocks,
    including the control node's, so that a wrong clock on the control node does not fail every host.
    """
    clocks = {
        host: float(clock)
        for host in cluster.hosts
        if (clock := cluster.part(host, "clock")) is not None
    }
    middle = (cluster.started + cluster.now) / 2
    right = median([*clocks.values(), middle, *([middle] if len(clocks) == 1 else [])])
    allowed = _ALLOWED_SECONDS + max(0.0, cluster.now - cluster.started)
    for host in cluster.hosts:
        if host not in clocks:
            yield host, Unknown(_ID, cluster.why_unseen(host))
            continue
        off = clocks[host] - right
        if abs(off) > allowed:
            yield (
                host,
                block(
                    _ID,
                    f"The clock is about {_shown(abs(off))} {'ahead of' if off > 0 else 'behind'} the other hosts and "
                    "the control node: certificates and tokens may be rejected as not yet valid or as expired.",
                    "Make sure that this host can reach a time server, and restart its time service.",
                    [
                        on_host(
                            "for unit in chronyd chrony ntpd ntpsec systemd-timesyncd; do systemctl restart $unit "
                            "2>/dev/null && break; done"
                        ),
                        on_host("date -u", purpose="To check the time"),
                    ],
                ),
            )


def _shown(seconds: float) -> str:
    return f"{seconds:.0f} s" if seconds < 120 else f"{seconds / 60:.0f} minutes"

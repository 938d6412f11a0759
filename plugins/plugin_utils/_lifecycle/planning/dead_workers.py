# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Leave out the dead workers listed in k8n_accept_dead, and refuse the plan if other hosts are down."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, Problem, fix_of

from ..._checks.commands import playbook
from ..._live.cluster import Cluster
from ..._text.fixes import for_host
from ..._text.words import some
from ..messages import VERIFY, Refusal
from ..options import DEAD
from ..step import Step
from ..steps._partial import PartialStep

_GONE = "If a worker is permanently lost, remove it from the inventory."


def down(cluster: Cluster, lost: Collection[str]) -> list[str]:
    """Return the workers that count as dead: not Ready, or unreachable if no API server lists the nodes."""
    core = {*cluster.control_plane, *cluster.etcd}
    not_ready = {host for host, node in cluster.node_of.items() if node.ready != "True"}
    found = lost if cluster.nodes is None else not_ready
    return [host for host in cluster.kubelets if host in found and host not in core]


def is_possible(step: Step) -> bool:
    """Return whether the step can run while a worker is down."""
    return isinstance(step, PartialStep) and not step.needs_all_hosts


def left_out(steps: Sequence[Step], dead: Sequence[str]) -> tuple[list[Step], list[Refusal]]:
    """Return the steps that run without the `dead` workers, and a refusal for each of the others."""
    if not dead:
        return [*steps], []
    blocked = [step for step in steps if not is_possible(step)]
    refused: list[Refusal] = [
        (
            f'The step "{step.title}" needs every host, so {DEAD} cannot leave out {some(dead)}.',
            f"Bring each dead worker back, then plan without {DEAD}. {_GONE}",
        )
        for step in blocked
    ]
    # If a blocked step changes the control plane or etcd, drop the other steps too, because they rely on that change.
    if any(step.control_plane or step.members for step in blocked):
        return [], refused
    effect = f"Left out, and not verified afterwards: {some(dead)}."
    return [
        replace(step, dead=tuple(dead), effects=(*step.effects, effect))
        for step in steps
        if isinstance(step, PartialStep) and is_possible(step)
    ], refused


def unhealthy_hosts(
    cluster: Cluster,
    lost: Mapping[str, Problem],
    exempt: Collection[str],
    named: Collection[str],
    steps: Sequence[Step],
) -> Iterator[Refusal]:
    """Yield a refusal for each host that is not Ready or could not be probed. `named` is k8n_accept_dead."""
    workers = down(cluster, lost)
    accept = playbook(
        "plan", "-e", f"{DEAD}={','.join(workers)}", purpose="To continue without dead workers"
    )
    is_offered = any(map(is_possible, steps))
    not_ready = [host for host, node in cluster.node_of.items() if node.ready != "True"]
    for host in (*(each for each in not_ready if each not in lost), *lost):
        if host in exempt:
            continue
        what, fix = f"{host} is not Ready.", Fix(VERIFY)
        if host in lost:
            what, fix = f"{host}: {lost[host]['message']}", for_host(fix_of(lost[host]), host)
        text = f"{fix.text} {_GONE}"
        if host in named:
            text += (
                f" {DEAD} accepts only workers that are not Ready and do not run etcd. A node stays Ready for a minute "
                "after it goes down."
            )
        yield (
            what,
            Fix(text, [*fix.commands, *([accept] if is_offered and host in workers else [])]),
        )

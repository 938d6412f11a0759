# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The results of the workload test on all nodes, validated and typed."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._workload import kinds, states

from ..deployed.model import Cluster
from ..deployed.shape import fits
from .steps import EGRESS, why_failed

_PROBE = {
    "kind": str, "source": str, "target": str, "address": str, "port": int, "attempts": int, "failed": int,
    "error": str,
}  # fmt: skip
_RECORD = {
    "state": str,
    "reason": str,
    "note": str,
    "fault": str,
    "policies": [str],
    "probes": [_PROBE],
    "egress": EGRESS,
}


class Probe(NamedTuple):
    """The final result of one traffic test from `source` to `target`, which are host names.

    The two are equal if the destination is a Service.
    """

    kind: str
    source: str
    target: str
    address: str
    port: int
    attempts: int
    failed: int
    error: str


class Outcome(NamedTuple):
    """How far the workload test got on a node: a constant from the states module, and the reason."""

    state: str
    reason: str


@dataclass(frozen=True)
class Workload:
    """The results of the workload test.

    `notes` describe the parts that were skipped. `policies` names network policies that may apply to the test pods.
    """

    nodes: Mapping[str, Outcome]
    probes: list[Probe]
    notes: list[str]
    policies: list[str]
    # Describes a workload controller that created no pod; empty if all controllers worked.
    fault: str
    # For each host, the external destinations that the host reaches, each with the error from the pod, if any.
    egress: Mapping[str, Sequence[Mapping[str, str]]] = field(default_factory=dict)


def read(cluster: Cluster, results: Mapping[str, Any]) -> Workload:
    """Build the Workload from `results`, the registered result of the probe step on each host."""
    nodes, records, egress = {}, [], {}
    for host in cluster.kubelets:
        if host not in cluster.found:
            continue
        result: Any = results.get(host)
        if fits(result, _RECORD):
            records.append(result)
            egress[host] = result.get("egress") or ()
            nodes[host] = Outcome(result["state"], result["reason"])
        elif result == {}:
            nodes[host] = Outcome(
                states.DISABLED, "the batch ran with an older k8n.cluster that has no workload test"
            )
        else:
            nodes[host] = Outcome(states.INTERRUPTED, why_failed(result))
    absent = {host for host, outcome in nodes.items() if outcome.state != states.RUNNING}
    probes = [
        Probe(**{key: each[key] for key in _PROBE})
        for record in records
        for each in record["probes"]
        if each["source"] in cluster.hosts
        and each["target"] in cluster.hosts
        # Drop probes of a test pod whose listener is not running: their failure proves nothing about the network.
        and (each["kind"] == kinds.KUBELET or each["target"] not in absent)
    ]
    notes = dict.fromkeys(record["note"] for record in records if record["note"])
    policies = dict.fromkeys(name for record in records for name in record["policies"])
    fault = next((record["fault"] for record in records if record["fault"]), "")
    return Workload(nodes, probes, list(notes), list(policies), fault, egress)

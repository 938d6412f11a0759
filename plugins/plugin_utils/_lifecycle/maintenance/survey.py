# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The cluster's state at one point of a maintenance, built from the results of a maintain_hosts.yml run."""

from __future__ import annotations

import re
import time
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._workload import states

from ..._ansible.settled import Settled
from ..._checks import levels
from ..._checks.deployed import gather
from ..._checks.deployed.situation import Situation, installed, of_run
from ..._checks.workload import evaluation, records
from ..._live.cluster import Cluster
from ..._live.shape import Added, Maybe, fits
from .. import health

# Results by registered variable of maintain_hosts.yml (without the __k8n_ prefix), then by host.
Results = Mapping[str, Mapping[str, Any]]
REGISTERED = ("cluster_probe", "traffic", "system")
REGISTERED_ONCE = ("wanted", "forecast", "health_check")
_SYSTEM = {
    "boot": str, "boot_id": str, "pid_namespace": str, "reboot_required": Maybe(bool), "package_manager": str,
    "unheld": [str], "packages": Added([str]),
}  # fmt: skip
# The initial PID namespace (the kernel's PROC_PID_INIT_INO).
_INITIAL_NAMESPACE = "pid:[4026531836]"
_CORDON_TAINT = "node.kubernetes.io/unschedulable:NoSchedule"
_NODE_NAME = re.compile(r"[a-z0-9][a-z0-9.-]*")


class System(NamedTuple):
    """The result of maintenance_probe."""

    boot: str
    boot_id: str
    pid_namespace: str
    reboot_required: bool | None
    package_manager: str
    unheld: Sequence[str]
    packages: Sequence[str] | None = None

    def runs(self, process: Mapping[str, str]) -> bool:
        """Return whether a process runs on this host, directly or in a container.

        `process` has its boot ID and PID namespace. The boot ID alone is not enough, because a host that is itself a
        container shares it with everything else on that kernel.
        """
        namespaces = (_INITIAL_NAMESPACE, process["pid_namespace"])
        return self.boot_id == process["boot_id"] and self.pid_namespace in namespaces


class Survey(NamedTuple):
    """The probed cluster and its findings.

    `untested` maps each probed node on which an enabled workload test was incomplete to the reason.
    """

    cluster: Cluster
    findings: health.Health
    untested: Mapping[str, str]
    # Hosts that were uncordoned after the probes.
    uncordoned: Collection[str] = ()
    situation: Situation | None = None

    @property
    def leader(self) -> str | None:
        status = self.cluster.etcd_state.status
        leaders = [host for host, each in status.items() if each.leader == each.member]
        return max(leaders, key=lambda host: status[host].term, default=None)

    @property
    def ready_servers(self) -> list[str]:
        parts = {
            host: self.cluster.part(host, "control_plane") for host in self.cluster.control_plane
        }
        return [host for host, part in parts.items() if part and part["readyz"] == "ok"]

    def api_host(self, batch: Collection[str]) -> str:
        """Return the control plane host to run kubectl on, preferably one outside the batch."""
        return min(self.ready_servers or self.cluster.control_plane, key=lambda host: host in batch)

    def node_name(self, host: str) -> str:
        """Return the host's Node name, or "" if the host is not a known node."""
        node = self.cluster.node_of.get(host)
        return node.name if node and _NODE_NAME.fullmatch(node.name) else ""

    def is_schedulable(self, host: str) -> bool:
        node = self.cluster.node_of.get(host)
        return node is not None and (not node.cordoned or host in self.uncordoned)

    def has_spare_node(self, batch: Collection[str]) -> bool:
        """Whether a node outside the batch accepts ordinary pods."""
        return any(
            host not in batch
            and node.ready == "True"
            and self.is_schedulable(host)
            and all(
                taint == _CORDON_TAINT or taint.endswith(":PreferNoSchedule")
                for taint in node.taints
            )
            for host, node in self.cluster.node_of.items()
        )


def systems(results: Results) -> dict[str, System]:
    """Return the maintenance_probe result of each host that has a valid one."""
    return {
        host: System(*(each.get(key) for key in System._fields))
        for host, each in results["system"].items()
        if fits(each, _SYSTEM)
    }


def read(
    groups: Mapping[str, Sequence[str]],
    hostvars: Mapping[str, Any],
    results: Results,
    dead: Collection[str] = (),
) -> Survey:
    """Evaluate the verify checks that do not need Kubespray. Findings on hosts in `dead` do not block."""
    wanted, probes, now = results["wanted"], results["cluster_probe"], time.time()
    thresholds = levels.read(None, wanted["run"]["thresholds"]).thresholds
    left_out = {*groups["all"]} - {*probes}
    started = gather.started(wanted["started"], now)
    cluster, lost = gather.gather(groups, hostvars, probes, left_out, thresholds, started, now)
    tested, untested = {}, {}
    if any(each and not each.get("skipped") for each in results["traffic"].values()):
        workload = records.read(cluster, results["traffic"])
        tested = evaluation.evaluate(cluster, workload)
        for host, outcome in workload.nodes.items():
            if outcome.state not in (states.RUNNING, states.DISABLED):
                untested[host] = outcome.reason
            elif tested[host].unknown and not any(tested[each].problems for each in workload.nodes):
                # An unknown test result counts as untested only if no node has a finding. Otherwise that finding's
                # severity decides whether to continue.
                untested[host] = tested[host].unknown[0][1].rstrip(".")
    host_levels = {**wanted["levels"]}
    for host in left_out:
        with suppress(levels.LevelsError):
            if own := Settled(hostvars[host]).get("k8n_checks"):
                host_levels[host] = levels.read(own, None).levels
    findings = health.evaluate(cluster, lost, {}, wanted["run"]["levels"], host_levels, tested)
    findings = findings._replace(
        blocking=[each for each in findings.blocking if each[0] not in dead]
    )
    situation = of_run(groups, hostvars, installed(probes))
    return Survey(cluster, findings, untested, situation=situation)

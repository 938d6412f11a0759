# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Order the hosts of a rolling maintenance, and describe the plan."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from types import MappingProxyType
from typing import Any, NamedTuple

from ..._inventory import quorum
from ..._text.lines import counted
from ..._text.outside import word
from ..._text.words import some
from ..draining import drains, waves
from ..upgrades.interrupts import LOSSES
from .options import ALWAYS, IF_REQUIRED, Options
from .progress import Progress
from .survey import Survey, System


class Request(NamedTuple):
    """The inputs that stay constant during a maintenance run."""

    options: Options
    # The zone of every host in the cluster, in inventory order.
    zones: Mapping[str, str]
    # The control plane and etcd hosts.
    core: Sequence[str]
    # The boot ID and PID namespace of this Ansible process, to detect whether it runs on one of the cluster's hosts.
    identity: Mapping[str, str]
    in_pod: bool


class Plan(NamedTuple):
    """The remaining part of a rolling maintenance, based on the latest survey of the cluster."""

    request: Request
    progress: Progress
    survey: Survey
    systems: Mapping[str, System]
    loads: waves.Loads = MappingProxyType({})
    # The hosts that are taken out of an interrupted wave (see postponed()). Cleared once they are uncordoned.
    leaving: Sequence[str] = ()
    # The pods that nothing recreates, by host. The drain of any other host stops at such a pod.
    loses: Mapping[str, Sequence[str]] = MappingProxyType({})

    @property
    def wave_size(self) -> int:
        return self.request.options.batch_size(len(self.request.zones) - len(self.request.core))

    @property
    def unfinished(self) -> list[str]:
        return [host for host in self.progress.remaining if host in self.request.options.hosts]

    @property
    def pending(self) -> list[str]:
        """The unfinished hosts that need an update, tasks or a reboot, or whose maintenance has started."""
        work = self.progress.work
        return [
            host
            for host in self.unfinished
            if work.update or work.tasks or host in self.progress.active or self.needs_reboot(host)
        ]

    def needs_reboot(self, host: str) -> bool:
        """Return whether the host must reboot. Under if_required, an unknown status counts as required."""
        policy, system = self.progress.work.reboot, self.systems.get(host)
        is_current = system is not None and system.reboot_required is False
        return policy == ALWAYS or (policy == IF_REQUIRED and not is_current)

    def is_control_node(self, host: str) -> bool:
        return host in self.systems and self.systems[host].runs(self.request.identity)

    def needs_downtime(self, host: str) -> bool:
        """Return whether the host still has to go down: false if only its verification remains."""
        active, system = self.progress.active.get(host), self.systems.get(host)
        return not (active and active.worked and system and active.boot != system.boot)

    def batches(self) -> list[list[str]]:
        """Return the pending hosts in batches.

        The order is: interrupted hosts, control plane and etcd hosts with the etcd leader last, workers by zone, and
        finally the control node.
        """
        request, active, leader = self.request, self.progress.active, self.survey.leader
        active = {host: each for host, each in active.items() if host not in self.leaving}
        found = [[*active]] if active else []
        single, last = [], []
        by_zone: dict[str, list[str]] = {zone: [] for zone in request.zones.values()}
        for host in self.pending:
            if host in active:
                continue
            if self.is_control_node(host):
                last.append([host])
            elif host in request.core or "calico_rr" in self.survey.cluster.hosts[host].groups:
                single.append([host])
            else:
                by_zone[request.zones[host]].append(host)
        found += sorted(single, key=lambda batch: leader in batch)
        for hosts in by_zone.values():
            found += waves.chosen(hosts, [self.wave_size], self.loads)
        return [*found, *last]

    def knowing(self, forecast: Mapping[str, Any]) -> Plan:
        """Return a copy of the plan that knows which pods run on each node, from drain_forecast's results."""
        by_host = {host: forecast.get(self.survey.node_name(host)) for host in self.pending}
        options = self.request.options.hosts
        return self._replace(
            loads={
                host: load if options[host].attempts else load.undrained()
                for host, load in waves.loads(by_host).items()
            }
        )

    def losing(self, forecast: Mapping[str, Any]) -> Plan:
        """Return a copy of the plan that knows which pods its drains delete for good."""
        drained = {host: self.drain(host, forecast) for host in self.pending}
        return self._replace(
            loses={
                host: each["lost"]
                for host, each in drained.items()
                if each and each["lost"] and self.needs_downtime(host)
            }
        )

    def postponed(self, forecast: Mapping[str, Any]) -> list[str]:
        """Return the hosts to take out of an interrupted wave that is now too large, or whose drains are blocked.

        Only healthy hosts that still have pods to evict qualify. They return to service, and are maintained in a later
        wave.
        """
        wave = [*self.progress.active]
        found = {host: self.drain(host, forecast) or {} for host in wave}
        is_blocked = any(each.get("forbidden") for each in found.values())
        if len(wave) < 2 or (
            not is_blocked and next(waves.chosen(wave, [self.wave_size], self.loads)) == wave
        ):
            return []
        unhealthy = {place for place, _problem in self.survey.findings.blocking}
        return [
            host
            for host in wave
            if found[host].get("pods") and self.needs_downtime(host) and host not in unhealthy
        ]

    def drain(self, host: str, forecast: Mapping[str, Any]) -> dict[str, Any] | None:
        """Return the host's drain forecast, adjusted for its drain variables, or None if unknown."""
        options = self.request.options
        count = len(options.hosts[host].attempts)
        variables = {"drain_nodes": count > 0, "drain_fallback_enabled": count > 1}
        return drains.effective(
            forecast.get(self.survey.node_name(host)), variables, options.budgets, upgrade=True
        )


def describe(plan: Plan, forecast: Mapping[str, Any]) -> Iterator[str]:
    """Yield the plan's output lines: host order, evictions, disruption budgets, quorum and API downtime."""
    progress, pending = plan.progress, plan.pending
    yield f"\nMAINTENANCE PLAN for {counted(len(pending))}: {progress.work}."
    if progress.done or progress.active:
        yield f"Resuming the maintenance started at {progress.started}. Finished: {some(progress.done) or 'none'}."
    if plan.leaving:
        yield f"The interrupted wave is split. Back in service until a later wave: {some(plan.leaving)}."
    if skipped := [host for host in plan.unfinished if host not in pending]:
        yield f"No reboot required, so not drained: {some(skipped)}."
    for number, batch in enumerate(plan.batches(), 1):
        yield f"\n{number}. {', '.join(batch)} ({_role(plan, batch[0])})"
        for host in batch:
            prefix = f"{host}: " if len(batch) > 1 else ""
            yield from (f"   {prefix}{line}" for line in _effects(plan, host, forecast))
        if plan.survey.node_name(batch[0]) and not plan.survey.has_spare_node(batch):
            yield "   No other node accepts ordinary pods: evicted pods are down until this node is uncordoned."
    if pending:
        yield f"\netcd: {plan.survey.cluster.etcd_state.quorum_summary}"
        yield _downtime(plan.survey, pending)
        if plan.wave_size > 1:
            yield waves.RULE
        if seconds := plan.request.options.gate.timeout:
            yield f"Before each next drain, the evicted workloads have {seconds} s to become as ready as they were."


def _role(plan: Plan, host: str) -> str:
    cluster = plan.survey.cluster
    roles = ["control plane"] if host in cluster.control_plane else []
    if host in cluster.etcd:
        roles.append("etcd leader" if host == plan.survey.leader else "etcd member")
    return ", ".join(roles) or f"zone {plan.request.zones[host]}"


def _effects(plan: Plan, host: str, forecast: Mapping[str, Any]) -> Iterator[str]:
    active, system = plan.progress.active.get(host), plan.systems.get(host)
    is_node = bool(plan.survey.node_name(host))
    if is_node and not plan.survey.is_schedulable(host) and not (active and active.uncordon):
        yield "The node was already cordoned, and stays cordoned."
    if not plan.needs_downtime(host):
        yield "Maintenance of this host is done; only verification remains."
        return
    if plan.is_control_node(host):
        yield "This is the control node. If it needs a reboot, the run stops for you to reboot it."
    if plan.progress.work.update and system:
        yield _packages(system.packages)
    if plan.progress.work.reboot == IF_REQUIRED and system and system.reboot_required is None:
        yield "Its operating system cannot tell whether a reboot is required, so it is rebooted."
    if is_node and (drain := plan.drain(host, forecast)):
        blocking = some(drain["forbidden"]) or "none"
        yield f"Pods to evict: {drain['pods']}. Blocking PodDisruptionBudgets: {blocking}."
        yield from drain["notes"]
        yield from (f"{some(drain[key])}: {text}." for key, text in LOSSES.items() if drain[key])


def _packages(names: Sequence[str] | None) -> str:
    if names is None:
        return "Pending packages: unknown."
    listed = some(map(word, names), 20) or "none"
    return f"Pending packages, before the package lists are refreshed: {listed}."


def _downtime(survey: Survey, pending: Collection[str]) -> str:
    servers, members = survey.cluster.control_plane, survey.cluster.etcd
    if not quorum.losses(len(members)) and (hosts := [host for host in members if host in pending]):
        return f"API downtime: while {' or '.join(hosts)} is down, because etcd then has no quorum."
    if len(servers) == 1 and servers[0] in pending:
        return f"API downtime: while {servers[0]} is down, because it has the only API server."
    if any(host in pending for host in servers):
        return "API downtime: none for clients that fail over between the API servers."
    return "API downtime: none."

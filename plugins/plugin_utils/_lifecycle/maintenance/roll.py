# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Take hosts through drain, updates and tasks, reboot, verification and uncordon.

This code does not contact the hosts itself: it starts runs of maintain_hosts.yml that do.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.maintenance import (
    RUNTIME_PACKAGES,
)
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_host

from ..._ansible.refused import RefusedError
from ..._text.lines import counted
from ..._text.words import some
from .. import health, text
from . import progress, refusals
from .options import RESTART
from .plan import Plan, Request, describe
from .survey import Results, Survey, systems

_SETTLE_SECONDS = 120
# Verification is retried: the probe does not wait for etcd, and the API briefly reports a node's pre-reboot status.
_VERIFY_RETRIES, _RETRY_SECONDS = 2, 10
# With two API servers, the pause before the second goes down. Kubespray's haproxy uses the first one again only after
# two successful health checks, 15 s apart.
_LOAD_BALANCER_SECONDS = 30
# A finding that verification ignores: a system pod may be schedulable only on the node that is still cordoned.
_EXPECTED = "system_pod_not_placed"
# The finding for an admission webhook that does not respond. Its pod may need the cordoned node, so the node is
# uncordoned and verified again.
_WEBHOOK = "webhook_silent"


@dataclass(frozen=True)
class Roll:
    """Runs a rolling maintenance. All public methods raise RefusedError and StateError."""

    request: Request
    directory: Path
    # A function that runs maintain_hosts.yml with the given parameters, and returns its results, or None if it fails.
    child: Callable[[Mapping[str, Any]], Results | None]
    evaluate: Callable[[Results], Survey]
    say: Callable[[str], None]

    def prepare(self) -> Plan:
        """Inspect the cluster and print the plan."""
        request = self.request
        stored = progress.STATE.read(self.directory)
        active = stored.active if stored else {}
        hosts = sorted({*request.core, *request.options.hosts})
        # Wait for interrupted control plane and etcd hosts to start first. If the only API server has just rebooted,
        # the inspection would otherwise learn nothing.
        settle = [host for host in active if host in request.core]
        results = self.child(
            {
                "settle": settle,
                "inspect": hosts,
                "test": not active,
                "lists_packages": request.options.work.update,
            }
        )
        if results is None:
            raise RefusedError(
                "", "Cannot inspect the cluster: fix the error above. Nothing changed."
            )
        survey = self.evaluate(results)
        if survey.situation and survey.situation.problems:
            raise RefusedError(
                survey.situation.text, "The maintenance was refused. Nothing changed."
            )
        active = {host: each for host, each in active.items() if host not in request.options.dead}
        cordoned = [host for host in active if not survey.is_schedulable(host)]
        in_service = [host for host, each in active.items() if each.worked and host not in cordoned]
        obsolete = stored is not None and progress.is_obsolete(self.directory, stored, in_service)
        if stored and obsolete:
            self.say(
                f"The maintenance started at {stored.started} was finished by hand or abandoned. A new one starts."
            )
        alive = [host for host in request.zones if host not in request.options.dead]
        saved = progress.load(self.directory, request.options, alive, obsolete, cordoned)
        plan = Plan(request, saved, survey, systems(results))
        forecast = self._forecast(plan)
        plan = plan.knowing(forecast).losing(forecast)
        plan = plan._replace(leaving=plan.postponed(forecast))
        findings = health.lines("UNHEALTHY", plan.survey.findings.blocking)
        self.say("\n".join([*describe(plan, forecast), *findings]))
        if refused := [*text.refusals(refusals.at_start(plan, forecast))]:
            raise RefusedError("\n".join(refused), "The maintenance was refused. Nothing changed.")
        return plan

    def execute(self, plan: Plan) -> list[str]:
        """Maintain the pending hosts batch by batch, and return them in the order processed."""
        saved, maintained = plan.progress, []
        saved.done += sorted({*plan.unfinished} - {*plan.pending})
        plan = self._split(plan) if plan.leaving else plan
        # Recompute the order after each batch, because the etcd leader can change.
        while batches := plan.batches():
            if plan.wave_size > 1 and batches[0][0] not in self.request.core:
                batches = plan.knowing(self._forecast(plan)).batches()
            batch = batches[0]
            self.say(f"\nMAINTAINING {', '.join(batch)} ({counted(len(plan.pending))} left)")
            plan = self._maintain(plan, batch)
            saved.done += batch
            saved.active.clear()
            saved.verifying = False
            saved.save(self.directory)
            maintained += batch
            servers = plan.survey.cluster.control_plane
            if len(servers) == 2 and batch[0] in servers and {*servers} & {*plan.pending}:
                time.sleep(_LOAD_BALANCER_SECONDS)
        saved.save(self.directory)
        self.say(f"\nDONE: {counted(len(maintained))} maintained.")
        if dead := self.request.options.dead:
            self.say(f"Not maintained, and not uncordoned: {some(dead)}.")
        if saved.remaining:
            self.say(f"Hosts outside --limit still need maintenance: {some(saved.remaining)}.")
        return maintained

    def _split(self, plan: Plan) -> Plan:
        """Uncordon the hosts in `plan.leaving`, and remove them from the interrupted wave."""
        active, leaving = plan.progress.active, [*plan.leaving]
        ours = [host for host in leaving if active[host].uncordon]
        # Wait for the evicted workloads to recover only if no host of the wave stays cordoned. Otherwise they may need
        # that host, so the wait happens after its maintenance.
        recover = leaving if len(leaving) == len(active) else []
        if (ours or recover) and self._run(plan, uncordon=ours, recover=recover) is None:
            raise self._stopped(
                plan,
                f"{some(leaving)} or the evicted workloads are not back in service: see the error above.",
            )
        for host in leaving:
            del active[host]
        plan.progress.save(self.directory)
        survey = plan.survey._replace(uncordoned=ours)
        return plan._replace(survey=survey, leaving=())

    def _forecast(self, plan: Plan) -> Mapping[str, Any]:
        survey, options = plan.survey, self.request.options.hosts
        selectors = {
            name: options[host].pod_selector
            for host in plan.pending
            if (name := survey.node_name(host))
        }
        if not selectors:
            return {}
        results = self.child({"forecast": [survey.api_host(())], "selectors": selectors})
        nodes = results and results["forecast"].get("nodes")
        return nodes if isinstance(nodes, Mapping) else {}

    def _maintain(self, plan: Plan, batch: list[str]) -> Plan:
        if refused := [*text.refusals(refusals.before_batch(plan, batch))]:
            raise self._stopped(plan, f"{some(batch)} cannot be taken down.", refused)
        plan = self._work(plan, [*filter(plan.needs_downtime, batch)])
        reboot = [*filter(plan.needs_downtime, batch)]
        if own := [*filter(plan.is_control_node, reboot)]:
            fix = Fix(
                "\nThe control node is ready for its reboot.", [on_host("systemctl reboot", own[0])]
            )
            raise self._stopped(
                plan, f"{own[0]} is the control node, so you must reboot it yourself.", [fix]
            )
        ours = [host for host in batch if plan.progress.active[host].uncordon]
        # Without a spare node, uncordon before verifying: the test needs CoreDNS and admission webhooks to run.
        early = [] if plan.survey.has_spare_node(batch) else ours
        plan.progress.verifying = True
        plan.progress.save(self.directory)
        survey = self._reboot_and_verify(plan, batch, reboot, early)
        late = [host for host in ours if host not in (*early, *survey.uncordoned)]
        if self._run(plan, uncordon=late, recover=batch) is None:
            raise self._stopped(
                plan,
                f"{some(batch)} or the evicted workloads are not back in service: see the error above.",
            )
        return plan._replace(survey=survey._replace(uncordoned=ours))

    def _work(self, plan: Plan, hosts: list[str]) -> Plan:
        """Drain the hosts and run their updates and tasks.

        A resumed run drains again, because the node may have been uncordoned in the meantime.
        """
        if not hosts:
            return plan
        active = plan.progress.active
        for host in hosts:
            before = active.get(host, progress.Active(uncordon=False))
            active[host] = before._replace(
                uncordon=before.uncordon or plan.survey.is_schedulable(host)
            )
        plan.progress.save(self.directory)
        results = self._run(plan, work=hosts)
        found = systems(results) if results else {}
        if {*hosts} - {*found}:
            raise self._stopped(
                plan,
                f"The drain or a maintenance task failed on {some(hosts)}: see the error above.",
            )
        plan = plan._replace(systems={**plan.systems, **found})
        for host in hosts:
            if not active[host].worked:
                boot = found[host].boot if plan.needs_reboot(host) else ""
                active[host] = active[host]._replace(worked=True, boot=boot)
        plan.progress.save(self.directory)
        return plan

    def _reboot_and_verify(
        self, plan: Plan, batch: list[str], reboot: list[str], uncordon: list[str]
    ) -> Survey:
        core = self.request.core
        peers = core if {*core} & {*plan.pending} else [plan.survey.api_host(batch)]
        # Also inspect every host with a blocking finding. A resumed run may have tolerated it, but it must be gone
        # before the next batch.
        suspects = {
            place
            for place, _problem in plan.survey.findings.blocking
            if place in self.request.zones
        }
        step = {
            "inspect": sorted({*batch, *peers, *suspects}),
            "test": True,
            "wait": _SETTLE_SECONDS,
        }
        results = self._run(plan, reboot=reboot, uncordon=uncordon, settle=reboot, **step)
        retries = _VERIFY_RETRIES
        cordoned = [
            host for host in batch if plan.progress.active[host].uncordon and host not in uncordon
        ]
        released: list[str] = []
        while results is not None:
            survey = self.evaluate(results)
            blocking = [each for each in survey.findings.blocking if each[1]["id"] != _EXPECTED]
            failures = [
                *health.lines("UNHEALTHY", blocking),
                *text.refusals(refusals.untested(survey, batch)),
            ]
            now = plan._replace(systems=systems(results))
            if not failures and not any(map(now.needs_downtime, batch)):
                return survey._replace(uncordoned=released)
            ids = {problem["id"] for _place, problem in blocking}
            if cordoned and not released and _WEBHOOK in ids and "node_not_ready" not in ids:
                self.say(
                    f"\nA webhook does not respond, and may need {some(cordoned)}. Verifying after the uncordon."
                )
                released = cordoned
                results = self._run(plan, uncordon=released, recover=batch, **step)
                continue
            if not retries:
                raise self._stopped(plan, f"{some(batch)} did not pass verification.", failures)
            retries -= 1
            self.say("\n".join([*failures, f"\nVerifying again in {_RETRY_SECONDS} s."]))
            time.sleep(_RETRY_SECONDS)
            results = self._run(plan, **step)
        others = [host for host in core if host not in batch]
        after = self.child({"inspect": others}) if others else None
        standing = (
            [f"\netcd: {self.evaluate(after).cluster.etcd_state.quorum_summary}"] if after else []
        )
        raise self._stopped(
            plan, f"{some(batch)} did not return to service: see the error above.", standing
        )

    def _run(self, plan: Plan, **step: object) -> Results | None:
        work, active = plan.progress.work, plan.progress.active
        hosts = {
            host: {
                **self.request.options.hosts[host]._asdict(),
                # Skip the post-maintenance hooks of a postponed host, which has not been maintained yet.
                **({"hooks": []} if host in plan.leaving else {}),
                "node": plan.survey.node_name(host),
                "force": host in plan.loses,
                "apt": work.update
                and not each.worked
                and plan.systems[host].package_manager == "apt",
                "dnf": work.update
                and not each.worked
                and plan.systems[host].package_manager == "dnf",
                "tasks": "" if each.worked else work.tasks,
            }
            for host, each in active.items()
        }
        excluded = [*RUNTIME_PACKAGES, "docker-ce-*"]
        return self.child(
            {
                **step,
                "hosts": hosts,
                "api_host": plan.survey.api_host(active),
                "exclude": excluded,
                "gate": self.request.options.gate._asdict(),
            }
        )

    def _stopped(self, plan: Plan, cause: str, details: Iterable[str] = ()) -> RefusedError:
        active = plan.progress.active
        groups: dict[str, Sequence[str]] = {
            "Finished": plan.progress.done,
            "May still be cordoned": [host for host, each in active.items() if each.uncordon],
            "Not started": [host for host in plan.pending if host not in active],
        }
        state = " ".join(f"{label}: {some(hosts)}." for label, hosts in groups.items() if hosts)
        without = f" without {RESTART}" if self.request.options.restart else ""
        message = f"STOPPED: {cause} To resume, run the same command again{without}."
        return RefusedError("\n".join([*details, f"\n{state}"]), message, changed=True)

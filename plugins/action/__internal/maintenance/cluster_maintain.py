# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plan and run rolling maintenance."""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any, ClassVar

from ansible.utils.display import Display
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.maintenance import identity
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible import terminal
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit import waiver_variable
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import ControllerAction
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import (
    attempt,
    runs,
    streams,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.child import StoppedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.parent import Parent
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import groups, quorum, roles
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import reset, text
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.context import RunContext
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.maintenance import (
    child,
    options,
    refusals,
    survey,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.maintenance.plan import (
    Plan,
    Request,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.maintenance.roll import Roll
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.renew import Renew

display = Display()


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_lifecycle/maintenance."""

    spec: ClassVar = {
        "report_to": {"type": "path"},
        "validate_only": {"type": "bool", "default": False},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if arguments["report_to"]:
            child.report(arguments["report_to"], _results(task_vars))
            return {"hosts": []}
        parent, check_mode = Parent(self._loader, self._task), self._task.check_mode
        request = self._request(parent, task_vars)
        if arguments["validate_only"]:
            return {"hosts": []}
        directory = Path(str(task_vars["hostvars"][request.core[0]]["inventory_dir"]))
        # Remove --limit from the child runs, because kubectl and the etcd quorum checks run on hosts outside the limit.
        call = runs.caller(
            parent, "k8n.cluster.maintain", directory, without=("subset",), cache_facts=False
        )
        roll = Roll(
            request,
            directory,
            partial(child.run, call),
            partial(
                survey.read, task_vars["groups"], task_vars["hostvars"], dead=request.options.dead
            ),
            runs.announce,
        )
        started = False
        try:
            plan = roll.prepare()
            hosts = [host for batch in plan.batches() for host in batch]
            if renewal := _renewal(plan):
                runs.announce(f"\nFIRST: {renewal.title}. {' '.join(renewal.effects)}")
            runs.announce(f"\n{reset.identity(directory, [*request.zones])}")
            if not check_mode:
                asks = (hosts or renewal) and not streams.in_runner()
                agreed = terminal.agreed(display, "Start the maintenance?", False) if asks else None
                if agreed is False:
                    raise RefusedError("", "Cancelled. Nothing changed.")
                confirmed = RunView(self, task_vars).confirmed
                if not agreed and (refused := [*refusals.unconfirmed(plan, confirmed)]):
                    raise RefusedError(
                        "\n".join(text.refusals(refused)),
                        "The maintenance was refused. Nothing changed.",
                    )
                started = True
                with attempt.recorded(directory, operation.MAINTAIN):
                    if renewal:
                        _renew(renewal, directory, call)
                    hosts = roll.execute(plan)
        except (StoppedError, terminal.StoppedError) as exc:
            raise RefusedError("", runs.INTERRUPTED, changed=started) from exc
        return {"changed": bool(hosts or renewal), "hosts": hosts}

    def _request(self, parent: Parent, task_vars: Mapping[str, Any]) -> Request:
        inventory, hostvars = task_vars["groups"], task_vars["hostvars"]
        zones = {host: quorum.zone_of(Settled(hostvars[host])) for host in groups.hosts(inventory)}
        reader = waiver_variable.readers(self, task_vars)
        selected = {host: reader(host) for host in zones if host in task_vars["ansible_play_hosts"]}
        if not selected:
            raise RefusedError("", "No cluster host is selected. Check --limit.")
        core = [*inventory[roles.CONTROL_PLANE], *roles.etcd_members(inventory, hostvars)]
        return Request(
            options.read(selected, parent.extra_vars, options.search_path()),
            zones,
            [*dict.fromkeys(core)],
            identity(),
            "KUBERNETES_SERVICE_HOST" in os.environ,
        )


def _renewal(plan: Plan) -> Renew | None:
    """Return the renewal of the selected hosts' certificates that are due. It waits for an interrupted wave."""
    cluster = plan.survey.cluster
    if plan.progress.active or plan.survey.findings.blocking:
        return None
    others = tuple(host for host in cluster.hosts if host not in plan.request.options.hosts)
    step = Renew.of_kubernetes(cluster, others)
    # A step leaves out the hosts in `dead`.
    return step and replace(step, dead=others)


def _renew(step: Renew, directory: Path, call: Callable[[Sequence[str]], int]) -> None:
    runs.announce(f"\n{step.title}")
    if any(map(call, step.commands(RunContext((), directory)))):
        message = f"STOPPED: {step.advice()} Then run the same command again."
        raise RefusedError("", message, changed=True)


def _results(task_vars: Mapping[str, Any]) -> dict[str, Any]:
    hosts = {
        host: task_vars["hostvars"].raw_get(host) for host in task_vars["ansible_play_hosts_all"]
    }
    results = {name: task_vars.get(f"__k8n_{name}", {}) for name in survey.REGISTERED_ONCE}
    for name in survey.REGISTERED:
        results[name] = {host: each.get(f"__k8n_{name}") for host, each in hosts.items()}
    return results

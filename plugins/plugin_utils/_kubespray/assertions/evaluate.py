# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Evaluate Kubespray's check tasks (gates) for every host before the run starts.

Conditions, variables and messages go through Ansible's templating, with the variables that the task has in a real run.
Other tasks are simulated only if they set a variable that a gate reads. If such a task cannot be simulated, the gate's
result is unknown; it never counts as passed.
"""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Mapping
from typing import Any

from ansible.playbook.task import Task
from ansible.template import Templar

from ..._ansible.templates import ERRORS, trusted
from ..collection import SWITCH
from . import facts, names, undefined
from .catalog import Catalog
from .flow import Reader
from .judge import GateOnHost, UnknownError, truth
from .steps import Flow, Guard, PlayFlow, Step, listed, registered, short_action, target_template
from .verdict import FAILS, NO_FACTS, NOT_RUN, UNKNOWN, Findings, Verdict

_DEPENDS = "it depends on the result of the Kubespray task"
_SKIPPED = {"changed": False, "skipped": True, "skip_reason": "Conditional result was False"}


class Evaluator:
    """Simulates a playbook's steps host by host, using the command results collected from the hosts."""

    def __init__(
        self,
        reader: Reader,
        measured: Mapping[str, Iterable[Mapping[str, Any]]],
        kubespray: str = "",
        skip: Mapping[str, str] | None = None,
    ) -> None:
        """`measured` maps a host to the output of kubespray_commands: each request with its result.

        `kubespray` is the Kubespray version. `skip` maps the name of a task to the condition under which the run skips
        it, to avoid a known fault.
        """
        self.kubespray = kubespray
        self.skip = skip or {}
        self.reader = reader
        self.measured = measured
        self.findings = Findings()
        self._tainted: dict[str, dict[str, str]] = {}
        self._guards: dict[tuple[int, int, str], bool] = {}

    def run(self, flow: Flow) -> Findings:
        """Return the predicted result of every check task that the playbook reaches, for each host."""
        # Keep the facts of hosts outside --limit too, because Kubespray's checks read them from the fact cache.
        facts.narrow(self.reader.variables, self.reader.inventory.hosts.values(), flow)
        for part in flow.plays:
            part.regroup()
            for step in part.steps:
                hosts = part.hosts[:1] if step.task.run_once else part.hosts
                for host in hosts:
                    if step.gate:
                        if step.task.run_once:
                            self.findings.once.add(step.gate.id)
                        verdict = self._verdict(part, step, host, flow.catalog)
                        self.findings.add(step.gate.id, host.name, verdict)
                    if step.sets:
                        self._follow(part, step, host)
        return self.findings

    def _verdict(self, part: PlayFlow, step: Step, host: Any, catalog: Catalog) -> Verdict:
        runs = False
        try:
            variables = self._variables(part, step.task, host)
            runs = self._runs(part, step, host, variables)
            if not runs:
                return Verdict(NOT_RUN)
            return GateOnHost(self, step, host, variables).verdict()
        except UnknownError as exc:
            return Verdict(UNKNOWN, reason=str(exc))
        except ERRORS as exc:
            name = undefined.variable(exc, step, catalog)
            if name is None:
                return Verdict(UNKNOWN, reason=self._why(exc, host))
            return _undefined(name, step, in_condition=not runs)

    def _follow(self, part: PlayFlow, step: Step, host: Any) -> None:
        """Simulate the task's variable assignments. If that is impossible, mark those variables as unknown."""
        hosts = part.hosts if step.task.run_once else [host]
        try:
            variables = self._variables(part, step.task, host)
            if self._runs(part, step, host, variables):
                found = self._set_by(part, step, host, variables)
            else:
                found = {name: dict(_SKIPPED) for name in registered(step.task)}
        except UnknownError as exc:
            self._taint(step, hosts, str(exc))
            return
        except ERRORS as exc:
            self._taint(step, hosts, self._why(exc, host))
            return
        for each in hosts:
            known = self._tainted.get(each.name, {})
            for name in found:
                known.pop(name, None)
            if found:
                self.reader.variables.set_nonpersistent_facts(each.name, found)

    def _taint(self, step: Step, hosts: Iterable[Any], reason: str) -> None:
        # If this task failed to simulate only because an earlier one did, keep that earlier task as the reason.
        text = reason
        if not reason.startswith(_DEPENDS):
            text = f"{_DEPENDS} '{step.task.name}' at {step.place}: {reason}"
        for each in hosts:
            self._tainted.setdefault(each.name, {}).update(dict.fromkeys(step.sets, text))

    def _set_by(
        self, part: PlayFlow, step: Step, host: Any, variables: Mapping[str, Any]
    ) -> dict[str, Any]:
        """Return the variables that the task sets on the host."""
        task = step.task
        action = short_action(task)
        if action == "group_by":
            self._group(step, host, variables)
            return {}
        if task.loop is not None:
            raise UnknownError("the task has a loop")
        if action == "set_fact":
            self.known(step.task.args.values(), host, variables)
            given = self.template(task.args, variables)
            return {name: value for name, value in given.items() if name != "cacheable"}
        return dict.fromkeys(registered(task), self.measure(step, host, variables))

    def _group(self, step: Step, host: Any, variables: Mapping[str, Any]) -> None:
        """Simulate group_by: add the host to groups in this process's copy of the inventory."""
        task = step.task
        items = self.template(task.loop, variables) if task.loop is not None else [None]
        inventory = self.reader.inventory
        for item in items:
            here = {**variables, "item": item}
            if task.loop is not None and not all(self.truth(each, here) for each in task.when):
                continue
            group = str(self.template(task.args["key"], here))
            inventory.add_group(group)
            inventory._inventory.add_child(group, host.name)
        inventory.reconcile_inventory()

    def measure(self, step: Step, host: Any, variables: Mapping[str, Any]) -> dict[str, Any]:
        """Return the collected result of a read-only Kubespray task.

        If there is no result yet, record a request to run the task and raise UnknownError.
        """
        task = step.task
        if task.loop is not None or task.retries:
            raise UnknownError("the task is retried")
        self.known([*task.args.values(), task.delegate_to], host, variables)
        arguments = self.template(task.args, variables)
        where = str(self.template(task.delegate_to, variables)) if task.delegate_to else host.name
        wanted = _request(task, arguments)
        for entry in self.measured.get(where, ()):
            if entry["request"] == wanted:
                return dict(entry["result"])
        self.findings.request(where, wanted)
        raise UnknownError(f"it has not been run on {where}")

    def _runs(self, part: PlayFlow, step: Step, host: Any, variables: Mapping[str, Any]) -> bool:
        play, task = part.play, step.task
        if not task.evaluate_tags(play.only_tags, play.skip_tags, variables):
            return False
        if not all(self._guard(part, guard, host) for guard in step.guards):
            return False
        if task.name in self.skip and self._condition(
            trusted(self.skip[task.name]), host, variables
        ):
            return False
        if short_action(task) == "group_by" and task.loop is not None:
            return True  # _group evaluates the conditions per item
        return all(self._condition(each, host, variables) for each in task.when)

    def _guard(self, part: PlayFlow, guard: Guard, host: Any) -> bool:
        key = (id(part), id(guard), host.name)
        if key not in self._guards:
            include = guard.include
            variables = self._variables(part, include, host)
            self._guards[key] = (
                all(self._condition(each, host, variables) for each in include.when)
                and str(self.template(target_template(include), variables)) == guard.target
            )
        return self._guards[key]

    def _condition(self, condition: Any, host: Any, variables: Mapping[str, Any]) -> bool:
        self.known([names.as_template(condition)], host, variables)
        return self.truth(condition, variables)

    def known(self, templates: Iterable[Any], host: Any, variables: Mapping[str, Any]) -> None:
        """Raise UnknownError if a template depends, even indirectly, on a variable that is unknown for the host."""
        tainted = self._tainted.get(host.name)
        if not tainted:
            return
        texts = [text for template in templates for text in names.strings(template)]
        for name in names.closure(texts, variables):
            if name in tainted:
                raise UnknownError(tainted[name])

    def truth(self, condition: Any, variables: Mapping[str, Any]) -> bool:
        """Evaluate a condition as Ansible does."""
        return truth(Templar(loader=self.reader.loader, variables=variables), condition)

    def template(self, value: Any, variables: Mapping[str, Any]) -> Any:
        """Render the templates in a value as Ansible does."""
        return Templar(loader=self.reader.loader, variables=variables).template(value)

    def _variables(self, part: PlayFlow, task: Task, host: Any) -> dict[str, Any]:
        found: dict[str, Any] = self.reader.variables.get_vars(
            play=part.play,
            host=host,
            task=task,
            _hosts=part.host_names,
            _hosts_all=part.host_names,
        )
        # Evaluate Kubespray's checks as if they were enabled.
        found[SWITCH] = False
        return found

    def _why(self, error: BaseException, host: Any) -> str:
        if not self.reader.variables.get_vars(host=host).get("ansible_facts"):
            return NO_FACTS
        return " ".join(str(error).split()) or type(error).__name__


def _undefined(name: str, step: Step, in_condition: bool) -> Verdict:
    fix = f"Set {name} in group_vars: Kubespray has no default for it in this task."
    advice = step.task.args.get("fail_msg") or step.task.args.get("msg")
    if isinstance(advice, str) and not names.is_template(advice):
        fix += f" The task's message is: {advice.strip()}"
    return Verdict(
        FAILS,
        expression=f"{name} is defined",
        values=((name, "undefined"),),
        message=f"'{name}' is undefined",
        fix=fix,
        # If the undefined variable is in a `when` condition, ignore_assert_errors may not avoid the error, so a waiver
        # must not cover it.
        broken=in_condition,
        error=f"'{name}' is undefined",
    )


def _request(task: Task, arguments: Mapping[str, Any]) -> dict[str, Any]:
    """Convert a task to a kubespray_commands request. Only stat and `changed_when: false` commands qualify."""
    action = short_action(task)
    if action == "stat":
        return {"kind": "stat", "path": str(arguments["path"])}
    if action != "command" or listed(task.changed_when) != [False]:
        raise UnknownError(f"it runs {task.action} on the host, which the audit cannot simulate")
    if set(arguments) - {"_raw_params", "cmd", "argv"}:
        raise UnknownError("it runs a command with options that the audit does not support")
    argv = arguments.get("argv") or shlex.split(
        str(arguments.get("_raw_params") or arguments.get("cmd"))
    )
    return {"kind": "command", "argv": [str(part) for part in argv]}

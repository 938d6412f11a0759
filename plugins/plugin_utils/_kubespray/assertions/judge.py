# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Evaluate one Kubespray check task (gate) for one host."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Mapping
from typing import Any, Protocol

from ansible.errors import AnsibleUndefinedVariable
from ansible.template import Templar

from ..._ansible.templates import ERRORS, trusted
from .. import versions
from . import names, values
from .steps import Step, listed, registered, short_action
from .verdict import FAILS, PASSES, Verdict

_VERSION = "stop_if_unsupported_version_of_kubernetes"
_VERSION_KNOWN = "download_file_check_if_requested_kubernetes_are_supported"
# The Kubernetes version assertions. versions.py provides specific advice when they fail.
OF_KUBERNETES = frozenset({_VERSION, _VERSION_KNOWN})


def truth(templar: Templar, condition: Any) -> bool:
    """Evaluate a condition as Ansible evaluates `when`. Raises one of ERRORS."""
    if hasattr(templar, "evaluate_conditional"):
        return bool(templar.evaluate_conditional(condition))
    if isinstance(condition, bool) or condition in (None, ""):
        return condition is not False
    if names.is_template(condition):
        return str(templar.template(condition)).strip() == "True"
    # Evaluate it as Ansible's Conditional class does. That class is avoided because it warns about non-boolean results
    # in Kubespray's code, which the user cannot fix.
    return (
        str(templar.template(f"{{% if {condition} %}}True{{% else %}}False{{% endif %}}")) == "True"
    )


class UnknownError(Exception):
    """The result cannot be determined before the run. The message gives the reason."""


class Walk(Protocol):
    """The part of the Evaluator interface that GateOnHost uses."""

    # The version of Kubespray.
    kubespray: str

    def known(self, templates: Iterable[Any], host: Any, variables: Mapping[str, Any]) -> None:
        """Raise UnknownError if a template reads a variable whose value is unknown for this host."""

    def truth(self, condition: Any, variables: Mapping[str, Any]) -> bool:
        """Evaluate a condition as Ansible does."""

    def template(self, value: Any, variables: Mapping[str, Any]) -> Any:
        """Render the templates in a value."""

    def measure(self, step: Step, host: Any, variables: Mapping[str, Any]) -> dict[str, Any]:
        """Return the collected result of a read-only task on the host."""


class GateOnHost:
    """One check task on one host, with that host's variables."""

    def __init__(self, walk: Walk, step: Step, host: Any, variables: Mapping[str, Any]) -> None:
        self.walk = walk
        self.step = step
        self.host = host
        self.variables = variables

    def verdict(self) -> Verdict:
        """Predict the task's result. Raises UnknownError, or one of ERRORS if a template cannot be evaluated."""
        task = self.step.task
        if task.loop is not None:
            raise UnknownError("the task has a loop")
        action = short_action(task)
        if action == "assert":
            return self._assertion()
        if action == "fail":
            conditions = " and ".join(map(str, task.when))
            return self._failure(f"not ({conditions})", "Failed as requested from task")
        if action == "command":
            return self._command()
        raise UnknownError(f"it runs {task.action} on the host, which the audit cannot simulate")

    def _assertion(self) -> Verdict:
        that = self.step.task.args.get("that")
        for expression in that if isinstance(that, list) else [that]:
            self.walk.known([names.as_template(expression)], self.host, self.variables)
            try:
                if not self.walk.truth(expression, self.variables):
                    return self._failure(str(expression), "Assertion failed")
            except AnsibleUndefinedVariable:
                raise
            except ERRORS as exc:
                # The real run would fail on this error too, so report a failure instead of an unknown result.
                return self._failure(str(expression), " ".join(str(exc).split()), own=False)
        return Verdict(PASSES)

    def _failure(self, expression: str, default: str, own: bool = True) -> Verdict:
        """Build a failing verdict. If `own` is true, prefer the task's own message to `default`."""
        arguments = self.step.task.args
        given = (arguments.get("fail_msg") or arguments.get("msg")) if own else None
        try:
            message = str(self.walk.template(given, self.variables)) if given else default
        except ERRORS:
            message = str(given)
        return Verdict(
            FAILS,
            expression=expression,
            values=values.seen(expression, self._resolve),
            message=message.strip(),
            fix=self._fix(),
            broken=not own,
            error="" if own else default,
        )

    def _fix(self) -> str:
        """Return specific advice for a failed Kubernetes version assertion, or "" if there is none."""
        gate = self.step.gate
        if gate is None or gate.id not in OF_KUBERNETES:
            return ""
        found = versions.read(
            self.walk.kubespray, str(self._resolve("kube_version")), self.variables.get
        )
        return f"{found.sentence} {versions.fix_for(found)}" if found.missing else ""

    def _resolve(self, path: str) -> Any:
        try:
            return self.walk.template(trusted("{{ " + path + " }}"), self.variables)
        except ERRORS as exc:
            raise LookupError(path) from exc

    def _command(self) -> Verdict:
        task = self.step.task
        result = self.walk.measure(self.step, self.host, self.variables)
        if task.failed_when:
            here = {**self.variables, **dict.fromkeys(registered(task), result)}
            failed = all(self.walk.truth(each, here) for each in listed(task.failed_when))
        else:
            failed = bool(result.get("rc"))
        if not failed:
            return Verdict(PASSES)
        output = str(
            result.get("stderr") or result.get("msg") or result.get("stdout") or ""
        ).strip()
        seen = {"rc": result.get("rc"), "output": output} if output else {"rc": result.get("rc")}
        return Verdict(
            FAILS,
            expression=shlex.join(result.get("cmd") or []),
            values=tuple((name, values.show(value)) for name, value in seen.items()),
            message=values.show(output).strip("'"),
        )

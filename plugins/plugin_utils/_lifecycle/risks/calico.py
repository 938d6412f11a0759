# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Evaluate Kubespray's assertions about the running Calico. The audit cannot, because they need calicoctl."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ..._kubespray.index import source
from ..._kubespray.index.parsing import words_of
from ..._kubespray.index.source import Index
from ..._kubespray.index.tasks import Task, playbook
from ..._kubespray.prediction.conditions import Conditions, conditions, prepared
from ..._kubespray.settings.files import as_templates
from ..._kubespray.settings.history import History
from ..._kubespray.settings.values import Values
from ..._text.outside import is_word, printable
from ..messages import Refusal
from ..step import Step

_FILE = "roles/network_plugin/calico/tasks/check.yml"
_PLAYBOOKS = ("cluster", "upgrade_cluster", "scale")
_GET_POOL = re.compile(r"calicoctl\.sh get ippool (.+) -o json", re.IGNORECASE)
_COMPARISON = re.compile(r"\.spec\.(\w+)[^=]*== (\(?(\w+).*)")
_MINIMUM = re.compile(r"is version\((\w+),")


class _Failure(NamedTuple):
    """A failing assertion. `stops` is false if Kubespray skips it, and then applies the inventory's value."""

    task: Task
    message: str
    fix: str
    stops: bool


class Asserted(NamedTuple):
    refusals: Sequence[Refusal] = ()
    lines: Sequence[str] = ()


def find(
    history: History, first: str, observed: Mapping[str, Any], steps: Sequence[Step] | None = None
) -> Asserted:
    """Return the assertions that would stop `steps`, or any run if `steps` is None. Raises KubesprayError.

    `first` is the first control plane host, and `observed` holds the results of settings_probe.
    """
    runs = [step for step in steps or () if step.playbook in _PLAYBOOKS]
    given = history.values(first)
    if given.get("kube_network_plugin") != "calico" or not (runs or steps is None):
        return Asserted()
    answers = [(observed.get(host) or {}).get("calico") for host in (first, *observed)]
    live = next((each for each in answers if _has_pools(each)), None)
    if live is None:
        return Asserted(
            lines=["\nNot checked: Calico's IP pools, which calicoctl.sh did not list."]
        )
    index = source.of(history.root)
    failures = [
        each
        for each in _failures(index, prepared(index, given), live)
        if steps is None or any(_is_run(index, each.task, step) for step in runs)
    ]
    return Asserted(
        [(f"{each.message} Kubespray stops on this.", each.fix) for each in failures if each.stops],
        [f"\nWARNING: {each.message} {each.fix}" for each in failures if not each.stops],
    )


def _has_pools(answer: object) -> bool:
    return isinstance(answer, Mapping) and isinstance(answer.get("pools"), Mapping)


def _is_run(index: Index, task: Task, step: Step) -> bool:
    return any(
        each.source == task.source and (not step.tags or each.runs_with({*step.tags.split(",")}))
        for each in playbook(index, step.playbook).tasks
    )


def _failures(index: Index, values: Values, live: Mapping[str, Any]) -> Iterator[_Failure]:
    """Walk the checks in order, and give the live state to the variables that hold a command's result."""
    predicted, pool, spec = Conditions(index, values), "", dict[str, Any]()
    facts: dict[str, Any] = {}
    for task in {
        each.source: each for each in playbook(index).tasks if each.source[0] == _FILE
    }.values():
        command = str(task.entry.get("command") or task.entry.get("shell"))
        if task.register and predicted.runs(task) is False:
            spec, facts = {}, {}
        elif match := _GET_POOL.search(command):
            pool = str(values.evaluate(as_templates(match[1])))
            spec, facts = _plain(live["pools"].get(pool)), {}
        elif "calicoctl.sh version" in command and _plain(live).get("version"):
            facts = {task.register: {"stdout": live["version"]}}
        elif "set_fact" in task.entry and spec:
            facts |= {name: {"spec": spec} for name in task.facts}
        elif "assert" in task.entry:
            bound = values.beside(facts)
            for condition in conditions({"when": task.entry["assert"].get("that")}):
                holds = bound.holds(condition) if words_of(condition) & facts.keys() else True
                if holds is None:
                    unknown = (
                        f"Kubespray's assertion on Calico could not be evaluated: {condition}."
                    )
                    yield _Failure(task, unknown, "Kubespray evaluates it during the run.", False)
                elif not holds:
                    stops = bool(bound.holds(conditions(task.entry)))
                    yield _Failure(task, *_explained(condition, values, pool, spec, live), stops)


def _plain(fields: object) -> dict[str, Any]:
    """Keep the numbers and plain words: the values are evaluated in templates, and suggested for the inventory."""
    return {
        name: value
        for name, value in (fields.items() if isinstance(fields, Mapping) else ())
        if isinstance(value, int) or (isinstance(value, str) and is_word(value))
    }


def _explained(
    condition: str, values: Values, pool: str, spec: Mapping[str, Any], live: Mapping[str, Any]
) -> Refusal:
    if match := _COMPARISON.search(condition):
        field, expression, variable = match.groups()
        wanted = printable(str(values.evaluate(as_templates(f"{{{{ {expression} }}}}"))))
        return (
            f"Calico's IP pool {pool} has {field} {spec.get(field)}, but the inventory gives {wanted}.",
            f"Set {variable}: {spec.get(field)}.",
        )
    if match := _MINIMUM.search(condition):
        return (
            f"Calico {printable(str(live.get('version')))} is installed, but {match[1]} is {values.text(match[1])}.",
            "Upgrade Calico with the previous Kubespray release first.",
        )
    return (
        f"The running Calico fails Kubespray's assertion: {condition}.",
        "Set the variables in it to the values that the cluster uses.",
    )

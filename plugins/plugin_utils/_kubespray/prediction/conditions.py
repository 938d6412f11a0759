# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Predict whether a Kubespray task will run. Conditions that depend on the host evaluate to unknown."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from collections.abc import Set as AbstractSet
from functools import lru_cache
from typing import Any

from ansible.module_utils.facts.system.distribution import Distribution

from ..assertions.names import as_template, strings
from ..index.source import Index, role_and_kind
from ..index.tasks import Scope, Task, playbook
from ..settings.files import as_templates
from ..settings.values import Values

# The placeholder for a value that is known only when Kubespray runs.
UNKNOWN = "k8n-unknown"
OF_HOST = re.compile(r"ansible_\w+|inventory_hostname\w*|(?:access_)?ip6?|hostvars")
# Matches every lookup except `vars` and `template`. The others must not be evaluated for a prediction, because they can
# generate a password or run a command.
_LOOKUP = re.compile(
    r"""\b(?:lookup|query|q)\s*\(\s*['"](?!(?:ansible\.builtin\.)?(?:vars|template)['"])"""
)
# The variable that holds the names of bootstrap_os's task files for a host. If it is set, the facts _OF_SYSTEM are the
# host's own, not stand-ins.
_SYSTEM = "_k8n_system"
_OF_SYSTEM = re.compile(
    r"""\bansible_(?:(?:facts\.)?(?:os_family|distribution)\b|facts\[['"](?:os_family|distribution)['"]\])"""
)
_NODES = {"kube_control_plane", "kube_node", "calico_rr"}
_OF_OTHERS = dict.fromkeys(("main_ip", "main_access_ip", "container_manager"), UNKNOWN)


@lru_cache(maxsize=2)
def defaults(index: Index) -> dict[str, Any]:
    """The defaults of all roles."""
    roles = {role_and_kind(file)[0]: None for file in index.files("defaults")}
    return {
        name: as_templates(each)
        for role in roles
        for name, each in index.variables(role, "defaults").items()
    }


@lru_cache(maxsize=2)
def set_at_run_time(index: Index) -> frozenset[str]:
    """Return the names of all variables that tasks set as facts or register."""
    return frozenset(
        name for task in playbook(index).tasks for name in (*task.facts, task.register)
    )


def prepared(index: Index, values: Values) -> Values:
    """Return a host's variables merged with all role defaults.

    Values with a lookup that may have side effects are replaced by UNKNOWN.
    """

    def edit(given: Mapping[str, Any]) -> dict[str, Any]:
        groups, own = given.get("groups", {}), [*given.get("group_names", ())]
        found = {**defaults(index), **given, "hostvars": {}, "vars": {}, "groups": {}}
        nodes = {host: None for name in sorted(_NODES) for host in groups.get(name, ())}
        core = (host for name in ("kube_control_plane", "etcd") for host in groups.get(name, ()))
        return {
            **{name: UNKNOWN if has_lookup(value) else value for name, value in found.items()},
            "groups": {"k8s_cluster": [*nodes], **groups},
            "group_names": [*own, "k8s_cluster"] if _NODES & {*own} else own,
            "hostvars": dict.fromkeys([*core, *nodes, UNKNOWN], _OF_OTHERS),
            "inventory_hostname": UNKNOWN,
        }

    return values.edited(edit)


def on_system(values: Values, release: Mapping[str, str], distribution: str) -> Values:
    """Return the variables of a host with this os-release, so that conditions on its distribution are decided."""
    facts = {
        "distribution": distribution,
        "os_family": Distribution.OS_FAMILY.get(distribution, distribution),
    }
    names = (release["ID"], f"{release['ID']}-{release.get('VARIANT_ID')}")
    return values.beside(
        {
            **{f"ansible_{name}": value for name, value in facts.items()},
            "ansible_facts": {**values.raw("ansible_facts"), **facts},
            _SYSTEM: [f"{name}.yml" for name in names],
        }
    )


def has_lookup(value: object) -> bool:
    """Return whether the value contains a lookup that may have side effects when evaluated."""
    try:
        return any("(" in text and _LOOKUP.search(text) for text in strings(value))
    except RecursionError:
        return True


def conditions(entry: Mapping[str, Any]) -> list[Any]:
    when = entry.get("when", [])
    return when if isinstance(when, list) else [when]


def is_loop(entry: Mapping[str, Any]) -> bool:
    return any(key == "loop" or key.startswith("with_") for key in entry)


def loop_items(entry: Mapping[str, Any], values: Values) -> list[Any] | None:
    """Return the items of a task's loop, or None if they cannot be predicted."""
    found = values.evaluate(as_templates(entry.get("loop", entry.get("with_items"))))
    if not isinstance(found, list) or "loop_var" in entry.get("loop_control", ()):
        return None
    flatten = "with_items" in entry
    return [
        item for each in found for item in (each if flatten and isinstance(each, list) else [each])
    ]


class Conditions:
    """Predicts task conditions. `values` comes from prepared().

    A condition that reads a variable in `ignored` counts as true.
    """

    def __init__(
        self, index: Index, values: Values, ignored: AbstractSet[str] = frozenset()
    ) -> None:
        self._values, self._unknown, self._ignored = values, set_at_run_time(index), ignored
        self._decided: dict[tuple[int, str], bool | None] = {}

    def runs(self, task: Task) -> bool | None:
        """Return whether the task runs, or None if unknown. Conditions on its loop items are left to the caller."""
        result: bool | None = True
        for number, scope in enumerate(task.scopes):
            key = id(scope.entry), scope.choice
            if key not in self._decided:
                local = {
                    name for each in task.scopes[: number + 1] for name in _variables(each.entry)
                }
                self._decided[key] = _all(self._answers(scope, local))
            if self._decided[key] is False:
                return False
            result = result and self._decided[key]
        return result

    def failing(self, task: Task, host: str, of_role: Iterable[str]) -> Any:
        """Return the condition of the task that `host` certainly reaches and Ansible cannot evaluate, or None.

        `of_role` names the variables of the task's role, which these values lack.
        """
        values, local = self._values.beside({"inventory_hostname": host}), {"item", *of_role}
        for scope in task.scopes:
            local.update(_variables(scope.entry))
            is_tolerated = scope.entry.keys() & {"ignore_errors", "rescue"}
            if is_tolerated or (is_loop(scope.entry) and not loop_items(scope.entry, values)):
                return None
            for condition in conditions(scope.entry):
                template = re.sub(r"\binventory_hostname\b", "''", as_template(condition))
                if not self.is_known(template) or values.read_by([template]) & local:
                    return None
                if not (holds := values.holds(condition)):
                    return condition if holds is None else None
            if scope.template and not self._is_chosen(scope):
                return None
        return None

    def is_known(self, template: str, values: Values | None = None) -> bool:
        """Return whether the template's value depends only on the inventory."""
        values = values or self._values
        return not has_lookup(template) and not any(
            name in self._unknown or OF_HOST.fullmatch(name) or values.raw(name) is UNKNOWN
            for name in values.read_by([template])
        )

    def is_decided(self, template: str) -> bool:
        """Like is_known(), but the template may also read the host's distribution, if on_system() has set it."""
        return self.is_known(
            _OF_SYSTEM.sub("''", template) if self._values.raw(_SYSTEM) else template
        )

    def _answers(self, scope: Scope, local: AbstractSet[str]) -> Iterator[bool | None]:
        for condition in conditions(scope.entry):
            template = as_template(condition)
            names = self._values.read_by([template])
            # Treat these conditions as true: those on an ignored variable, those on a loop item, and those on
            # inventory_hostname, which only choose the host on which the task runs.
            if names & self._ignored or "item" in names or "inventory_hostname" in template:
                continue
            yield (
                self._values.holds(condition)
                if self.is_decided(template) and not names & local
                else None
            )
        if scope.template:
            yield self._is_chosen(scope)

    def _is_chosen(self, scope: Scope) -> bool | None:
        files = self._values.raw(_SYSTEM)
        if files and "os_release_dict" in str(scope.entry.get("with_first_found")):
            return None if scope.choice in files else False
        values = self._values.beside(as_templates(scope.entry.get("vars", {})))
        items = loop_items(scope.entry, values) if is_loop(scope.entry) else [None]
        if items is None or not self.is_known(scope.template, values):
            return None
        for item in items:
            bound = values.beside({"item": item})
            target = bound.evaluate(as_templates(scope.template))
            if target is None:
                return None
            if target == scope.choice:
                switched = values.read_by(strings(scope.entry.get("loop"))) & self._ignored
                return True if item is None or switched else bound.holds(conditions(scope.entry))
        return False


def _variables(entry: Mapping[str, Any]) -> list[str]:
    """Return the variables that an entry defines. In a role entry, any key may be a role parameter."""
    return [*entry.get("vars", ()), *(entry if "role" in entry else ())]


def _all(answers: Iterator[bool | None]) -> bool | None:
    result: bool | None = True
    for answer in answers:
        if answer is False:
            return False
        result = result and answer
    return result

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read variables from the inventory, group_vars and the command line, ignoring facts that would override them.

A fact becomes a variable of the same name, with higher precedence than the inventory. A host that returns a fact named
inventory_dir, k8n_checks or ip from any module could thus decide where the control node writes, what is checked, and
how other hosts reach it. Only facts that start with ansible_ are kept, because inventory templates use them.
"""

from __future__ import annotations

from collections.abc import Mapping
from types import MappingProxyType
from typing import Any

from ansible.vars.hostvars import HostVars

_PREFIX = "ansible_"
# Facts that Ansible itself stores: the discovered Python, and which facts it has gathered.
_INTERNAL_FACTS = ("discovered_interpreter_", "module_setup", "gather_subset")


class _AnsibleFacts:
    """A read-only view of a fact cache for a VariableManager, which hides all but Ansible's own facts."""

    def __init__(self, cache: Any, stand_in: Mapping[str, Any]) -> None:
        self.whole = cache
        self.stand_in = stand_in

    def get(self, host: str, default: Any = None) -> Any:
        found = _facts(self.whole, host)
        own = {name: value for name, value in found.items() if not _is_foreign(name)}
        return {**self.stand_in, **own}


def of_hosts(hostvars: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return `hostvars` without the host facts whose names do not start with ansible_."""
    if not isinstance(hostvars, HostVars):
        return hostvars
    without: Mapping[str, Any] = of_manager(hostvars._variable_manager)._hostvars
    return without


def of_manager(manager: Any, stand_in: Mapping[str, Any] = MappingProxyType({})) -> Any:
    """Return a copy of a VariableManager that hides the host facts whose names do not start with ansible_.

    `stand_in` holds defaults for missing facts.
    """
    # Copy the attributes by hand, because copy.copy() would lose those that VariableManager.__getstate__ omits.
    other = object.__new__(type(manager))
    other.__dict__.update(manager.__dict__)
    other._fact_cache = _AnsibleFacts(manager._fact_cache, stand_in)
    if manager._hostvars is not None:
        # The result can be discarded: the HostVars constructor stores the new object in `other._hostvars`.
        HostVars(manager._inventory, other, manager._loader)
    return other


def as_written(manager: Any) -> Any:
    """Return a copy of a VariableManager without any facts or task-set variables, so it is the same in every run."""
    other = of_manager(manager)
    other._fact_cache = _AnsibleFacts({}, {})
    other._vars_cache, other._nonpersistent_fact_cache = {}, {}
    return other


def of_task(variables: Mapping[str, Any]) -> dict[str, Any]:
    """Return a task's variables, including its hostvars, without the facts that do not start with ansible_.

    Variables from the play, the task or the command line are kept, since they take precedence over facts.
    """
    hostvars = variables.get("hostvars")
    host = variables.get("inventory_hostname")
    if not isinstance(hostvars, HostVars) or host is None:
        return dict(variables)
    without = of_hosts(hostvars)
    found = {**variables, "hostvars": without}
    facts = _facts(hostvars._variable_manager._fact_cache, str(host))
    names = {
        name
        for name, value in facts.items()
        if _is_foreign(name) and name in found and found[name] == value
    }
    if names:
        own = without.raw_get(str(host))  # type: ignore[attr-defined]  # a HostVars, which has no types
        for name in names:
            found.pop(name)
            if name in own:
                found[name] = own[name]
    return found


def foreign(hostvars: Mapping[str, Any], host: str) -> list[str]:
    """Return the names of the host's facts that this module hides, which are those without the prefix ansible_.

    `hostvars` may be Ansible's original or the result of of_hosts().
    """
    if not isinstance(hostvars, HostVars):
        return []
    cache = hostvars._variable_manager._fact_cache
    facts = _facts(cache.whole if isinstance(cache, _AnsibleFacts) else cache, host)
    return sorted(name for name in facts if _is_foreign(name))


def _facts(cache: Any, host: str) -> Mapping[str, Any]:
    try:
        # Up to ansible-core 2.18 the fact cache is a mapping. From 2.19 on it is the cache plugin itself, whose get()
        # takes no default and raises KeyError.
        found = cache[host] if isinstance(cache, Mapping) else cache.get(host)
    except KeyError:
        found = {}
    return found if isinstance(found, Mapping) else {}


def _is_foreign(name: object) -> bool:
    return not str(name).startswith((_PREFIX, *_INTERNAL_FACTS))

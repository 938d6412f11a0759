# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read k8n_waivers and k8n_checks from a task's variables."""

from __future__ import annotations

import datetime
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from ansible import template
from ansible.errors import AnsibleActionFail, AnsibleError
from ansible.plugins.action import ActionBase
from ansible.utils.vars import load_extra_vars

from ..._ansible import without_facts
from ..._kubespray import collection
from ..assertions import current
from . import waivers as _waivers


def read(
    loader: Any, templar: Any, variables: Mapping[str, Any]
) -> tuple[list[_waivers.Waiver], list[str]]:
    """Parse k8n_waivers. Return the waivers that are valid today, and an error for each invalid or expired one.

    The variable is read from `variables`, not through a "{{ k8n_waivers }}" task argument: before ansible-core 2.19,
    such a template turns a list with an unquoted date into one string.
    """
    try:
        value = _native(templar).template(variables.get(_waivers.VARIABLE))
    except AnsibleError as exc:
        return [], [
            f"{_waivers.VARIABLE}: cannot render the template: {' '.join(str(exc).split())}"
        ]
    source = _waivers.source(load_extra_vars(loader))
    return _waivers.parse(value, source, datetime.date.today())


def unknown(waivers: Sequence[_waivers.Waiver]) -> list[str]:
    """Return an error for each waiver that names neither a check nor an assertion of the installed Kubespray."""
    if not waivers or not (root := collection.find()):
        return []
    # Imported late, because only waivers need them.
    from ..._kubespray.assertions import catalog
    from ..registry import REGISTRY
    from .decide import unknown_ids

    if not (others := [each for each in waivers if each.check not in REGISTRY]):
        return []
    try:
        version, gates = collection.read(root).version, catalog.read(root).gates.values()
    except collection.KubesprayError:
        # Other checks report an unusable Kubespray.
        return []
    described = [{"id": each.id, "alias": current(each.id), "fixed": each.fixed} for each in gates]
    return unknown_ids(described, others, version)


Reader = Callable[[str], object]


def readers(action: ActionBase, variables: Mapping[str, Any]) -> Callable[[str], Reader]:
    """Return a function with which `readers(...)(host)(name)` gives the templated value of a host's variable.

    The variables are those that a task of this play sees, without facts, so a host cannot influence them.
    """
    manager = without_facts.of_manager(action._task.get_variable_manager())
    hosts = variables["ansible_play_hosts_all"]
    play = action._task.get_play()

    def of(host: str) -> Reader:
        found = manager.get_vars(
            play=play, host=manager._inventory.get_host(host), _hosts=hosts, _hosts_all=hosts
        )
        template = action._templar.copy_with_new_env(available_variables=found).template

        def get(name: str) -> object:
            try:
                return template(found.get(name))
            except AnsibleError as exc:
                raise AnsibleActionFail(f"Cannot evaluate {name} for {host}: {exc}") from None

        return get

    return of


def by_levels(
    action: ActionBase, hosts: Iterable[str], variables: Mapping[str, Any]
) -> tuple[list[_waivers.Waiver], list[str]]:
    """Return waivers for the checks that k8n_checks makes non-blocking, and the errors in k8n_checks.

    Each waiver applies only to the hosts on which the check's level is lowered.
    """
    reader = readers(action, variables)
    given = {host: reader(host)("k8n_checks") for host in hosts}
    if not any(given.values()):
        return [], []
    # Imported late, because levels imports every check module.
    from .. import levels

    lowered: dict[str, list[str]] = {}
    mistakes: dict[str, None] = {}
    for host, value in given.items():
        try:
            for check, level in levels.read(value, None).levels.items():
                if level != levels.BLOCK:
                    lowered.setdefault(check, []).append(host)
        except levels.LevelsError as exc:
            mistakes.update(dict.fromkeys(exc.mistakes))
    return [
        _waivers.Waiver(check, None, None, "k8n_checks", frozenset(there))
        for check, there in lowered.items()
    ], list(mistakes)


def _native(templar: Any) -> Any:
    """Return a templar that produces native Python values. From ansible-core 2.19 on, every templar does."""
    if hasattr(templar, "evaluate_conditional"):
        return templar
    return templar.copy_with_new_env(environment_class=template.AnsibleNativeEnvironment)


def by_inventory(
    members: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]]
) -> list[_waivers.Waiver]:
    """Return the inventory's waiver for an even etcd member count, if a member has k8n_allow_even_etcd set."""
    allowed = any(hostvars[host].get("k8n_allow_even_etcd") is True for host in members)
    return [_waivers.BY_INVENTORY] if allowed else []


def differing(hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return an error if k8n_waivers differs between hosts.

    Waivers set Kubespray's ignore_assert_errors, which has one value for all hosts.
    """
    values = [(host, hostvars[host].get(_waivers.VARIABLE)) for host in hosts]
    for host, value in values:
        if value != values[0][1]:
            return [
                f"{_waivers.VARIABLE}: the value differs between {values[0][0]} and {host}, but waivers apply to all "
                "hosts. Set it once, in group_vars/all or with -e."
            ]
    return []

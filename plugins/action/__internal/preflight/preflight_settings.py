# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read the variables that configure the checks, such as k8n_checks and k8n_thresholds.

Invalid values are rejected before any host is contacted.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from datetime import datetime, timezone
from typing import Any, ClassVar

from ansible.utils.display import Display
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible import without_facts
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import (
    levels,
    run_settings,
    targets,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit import waiver_variable
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import whose_cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say_operation,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import roles
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import validation
from ansible_collections.k8n.cluster.plugins.plugin_utils._live import addons
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.addresses import shared_url
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.outside import printable, show
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import some

display = Display()
# Parsed values of k8n_checks and k8n_thresholds are cached by their text, up to this many characters. Longer values are
# parsed again for each host.
_MOST_COMPARED = 10000
# Variable names that decide what the control node does. A host that returned facts with these names could override the
# variables, so such facts cause a warning.
_CONTROLLERS = re.compile(r"_*(k8n|prepare)_|inventory_(dir|file)$")
_LONGEST_NAME = 60


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_checks/levels and run_settings."""

    spec: ClassVar = {
        "hosts": {"type": "list", "elements": "str", "required": True},
        "all_hosts": {"type": "bool", "default": False},
    }

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        say_operation(task_vars)
        started = datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
        ignored = targets.mistakes(self._task, task_vars, arguments["all_hosts"], read_only=True)
        if elsewhere := [*whose_cluster.mistakes(), *ignored]:
            raise RefusedError("", elsewhere[0])
        hosts = arguments["hosts"] or [task_vars["inventory_hostname"]]
        waivers, ended = waiver_variable.read(self._loader, self._templar, task_vars)
        # An invalid waiver is only a warning here, where waivers just lower the severity of checks. The audit of
        # Kubespray's assertions is the task that rejects it.
        for text in (*ended, *waiver_variable.unknown(waivers)):
            display.warning(text)
        waived = [waiver.check for waiver in waivers]
        # Hosts usually share these values, so parse each distinct value once, and group errors by host.
        wrong: dict[str, list[str]] = {}
        seen: dict[str, tuple[levels.Overrides, list[str]]] = {}
        wanted_of = {}
        reader = waiver_variable.readers(self, task_vars)
        for host in hosts:
            get = reader(host)
            wanted = get("k8n_checks"), get("k8n_thresholds")
            key = show(wanted, _MOST_COMPARED)
            if key not in seen or len(key) > _MOST_COMPARED:
                seen[key] = _read(*wanted, waived)
            wanted_of[host], mistakes = seen[key]
            for mistake in mistakes:
                wrong.setdefault(mistake, []).append(host)
        settings, mistakes = run_settings.read(reader(hosts[0]))
        wrong.update(dict.fromkeys(mistakes, hosts))
        # Also validate the variables that do not configure checks: verify starts with this task, so nothing has
        # validated them yet.
        strange = validation.mistakes(self, task_vars, checks=False)
        wrong.update(dict.fromkeys(strange, hosts))
        if wrong:
            lines = [f"- {mistake}{_where(found, len(hosts))}" for mistake, found in wrong.items()]
            number = f"{len(lines)} error{'' if len(lines) == 1 else 's'}"
            where = "the variables" if strange else "the check variables"
            raise RefusedError("\n".join(lines), f"{number} in {where}, listed above.")
        self._warn_of_facts(hosts, task_vars["hostvars"])
        whole = wanted_of[hosts[0]]
        first = Settled(
            task_vars["hostvars"][(task_vars["groups"].get(roles.CONTROL_PLANE) or hosts)[0]]
        )
        # Return per-host values only for hosts whose levels or thresholds differ from the first host's (usually none).
        # This keeps the result small, which matters because ansible-core up to 2.18 processes it again for each host.
        others = {host: each for host, each in wanted_of.items() if each != whole}
        return {
            "started": started,
            "levels": {host: each.levels for host, each in others.items()},
            "thresholds": {host: each.own_thresholds for host, each in others.items()},
            "run": {**settings, "levels": whole.levels, "thresholds": whole.own_thresholds},
            "etcd_members": roles.etcd_members(task_vars["groups"], task_vars["hostvars"]),
            "addon_namespaces": addons.namespaces(first.get),
            "api_url": shared_url(first),
        }

    def _warn_of_facts(self, hosts: list[str], hostvars: Mapping[str, Any]) -> None:
        for host in hosts:
            names = [
                printable(name, _LONGEST_NAME)
                for name in without_facts.foreign(hostvars, host)
                if _CONTROLLERS.match(name)
            ]
            if names:
                display.warning(
                    f"Ignoring these facts of {host}: {some(names)}. Only the inventory, "
                    "group_vars and the command line configure the checks."
                )


def _read(
    checks: object, thresholds: object, waived: Sequence[str]
) -> tuple[levels.Overrides, list[str]]:
    """Parse the check levels and thresholds, and apply the waivers. Return them with a list of errors."""
    try:
        overrides = levels.read(checks, thresholds)
    except levels.LevelsError as exc:
        return levels.Overrides({}, {}), list(exc.mistakes)
    own, mistakes = levels.with_waivers(overrides, waived)
    return levels.Overrides(own, overrides.thresholds), mistakes


def _where(hosts: list[str], everywhere: int) -> str:
    if len(hosts) == everywhere:
        return ""
    return f" (on {some(hosts)})"

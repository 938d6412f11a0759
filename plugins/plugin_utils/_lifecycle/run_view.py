# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The inputs of a run that the planner, the guards and verify share. Each is read once, on first use."""

from __future__ import annotations

import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from pathlib import Path
from typing import Any

from ansible.utils.vars import load_extra_vars

from .._ansible.refused import RefusedError
from .._checks import levels
from .._checks.deployed import drift, gather, objects, situation
from .._files.state.store import StateError
from .._inventory import deployed, groups, roles
from .._kubespray import collection
from .._kubespray.prediction import created
from .._kubespray.reach import Roles
from .._kubespray.settings import recorded
from .._kubespray.settings.chosen import Chosen
from .._kubespray.settings.history import History
from .._kubespray.settings.variables import KubesprayVariables
from . import options


class RunView:
    """The inventory, the options and the installed Kubespray, as seen from an action plugin's task."""

    def __init__(self, action: Any, task_vars: Mapping[str, Any]) -> None:
        self.groups: Mapping[str, Sequence[str]] = task_vars["groups"]
        self.hostvars: Mapping[str, Any] = task_vars["hostvars"]
        self.control_plane = self.groups.get(roles.CONTROL_PLANE, ())
        self._action = action

    @cached_property
    def hosts(self) -> list[str]:
        return groups.hosts(self.groups)

    @cached_property
    def extra(self) -> Mapping[str, Any]:
        return dict(load_extra_vars(self._action._loader))

    @property
    def _scope(self) -> tuple[Any, Any, Mapping[str, Any]]:
        """The variable manager, the loader and the play's variables.

        The latter include the variables of an import_playbook, which also reach Kubespray's plays.
        """
        task = self._action._task
        return task.get_variable_manager(), self._action._loader, task.get_play().vars

    @cached_property
    def directory(self) -> Path | None:
        """The inventory directory, or None if the inventory is not a file."""
        hosts = self.control_plane or self.hosts
        found = self.hostvars[hosts[0]].get("inventory_dir") if hosts else None
        return Path(str(found)) if found else None

    def excluded(self, left_out: Collection[str]) -> list[str]:
        """Return the hosts of `left_out` that are in the cluster, or have yet to be removed from it.

        Raises StateError.
        """
        record = deployed.STATE.read(self.directory) if self.directory and left_out else None
        recorded_hosts = [each.name for each in record.hosts] if record else []
        return [host for host in dict.fromkeys([*self.hosts, *recorded_hosts]) if host in left_out]

    @property
    def confirmed(self) -> Sequence[str]:
        return options.read(self.extra, {}).confirmed

    @cached_property
    def root(self) -> Path | None:
        """The directory of the installed Kubespray, or None."""
        return collection.find()

    @cached_property
    def variables(self) -> KubesprayVariables:
        """The variables as the installed Kubespray sees them. Raises KubesprayError."""
        if self.root is None:
            raise collection.KubesprayError(collection.not_installed())
        return self.variables_of(self.root)

    def variables_of(self, root: Path) -> KubesprayVariables:
        return KubesprayVariables(root, *self._scope)

    @cached_property
    def recorded_settings(self) -> recorded.Recorded | None:
        """The contents of settings.json, or None. Raises StateError."""
        return recorded.STATE.read(self.directory) if self.directory else None

    def history(
        self,
        before: recorded.Recorded | None,
        others: Iterable[str] = (),
        hosts: Sequence[str] = (),
        key: bytes | None = None,
    ) -> History | None:
        """Return the current settings together with the recorded ones, or None if Kubespray is not installed.

        `others` names variables to leave out, because they are compared elsewhere. Raises KubesprayError, OSError and
        StateError.
        """
        if self.root is None:
            return None
        others = [*others, *self.extra.get(options.POSTPONED, ())]
        chosen = Chosen(self.root, *self._scope, hosts or self.hosts, others)
        return History(
            chosen, before, key or (recorded.KEY.read(self.directory) if self.directory else None)
        )


class LiveView(RunView):
    """A RunView plus the probed state of the hosts, from the arguments that cluster_check and cluster_plan share."""

    def __init__(
        self, action: Any, task_vars: Mapping[str, Any], arguments: Mapping[str, Any]
    ) -> None:
        super().__init__(action, task_vars)
        try:
            self.check_options = levels.read(arguments["checks"], arguments["thresholds"])
            self.host_levels = {
                host: levels.read(checks, None).levels
                for host, checks in arguments["host_checks"].items()
            }
        except levels.LevelsError as exc:
            raise RefusedError(str(exc), "Invalid check levels or thresholds.") from exc
        probes, left_out, now = arguments["probes"], {*arguments["left_out"]}, time.time()
        started = gather.started(arguments["started"], now)
        self.cluster, self.lost = gather.gather(
            self.groups,
            self.hostvars,
            probes,
            left_out,
            self.check_options.thresholds,
            started,
            now,
        )
        asked = situation.installed({host: probes[host] for host in probes if host not in left_out})
        self.situation = situation.of_run(self.groups, self.hostvars, asked, self.cluster)

    @cached_property
    def missing_objects(self) -> objects.Objects | None:
        """The deleted objects of kubeadm and Kubespray, or None if that cannot be determined."""
        now = objects.present(self.cluster)
        # Other checks report a state file or a Kubespray that cannot be read.
        with suppress(StateError, collection.KubesprayError, OSError):
            before = (
                objects.recorded(drift.STATE.read(self.directory) or {}) if self.directory else None
            )
            if now is None or before is None:
                return None
            if not (gone := objects.gone(before, now)):
                return {}
            if history := self.history(None):
                return created.expected(
                    gone, Roles(history.root), history.values(self.control_plane[0])
                )
        return None

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Everything that a plan depends on, read once: the inventory, the options, the state files and the hosts."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block, fix_of

from .._ansible.refused import RefusedError
from .._ansible.settled import Settled
from .._checks.deployed import drift
from .._checks.settings import wrong
from .._checks.settings.wanted import is_upgrade, wanted_by
from .._files.snapshots import store
from .._files.snapshots.options import Options as SnapshotOptions
from .._files.snapshots.options import StoreError
from .._files.state import operation, rollback
from .._inventory import deployed
from .._kubespray import collection
from .._kubespray.settings import chosen
from .._kubespray.settings.history import History
from .._kubespray.settings.values import Values
from .._text.words import some
from . import guard, health, model, options
from .differences import changes
from .draining import drains
from .effects.planning import Effects
from .effects.verdicts import Verdict
from .risks.api_risks import Risk
from .risks.runtimes import inspected
from .run_view import LiveView
from .upgrades import obstacles, releases, upgrade


class SettingsDiff(NamedTuple):
    """The differences between the current settings and the deployed ones."""

    digests: chosen.Digests
    changed: changes.Changes
    risks: Sequence[Risk] = ()
    lines: Sequence[str] = ()
    uncompared: Sequence[str] = ()
    history: History | None = None
    open: Mapping[str, Verdict] = {}


class View(LiveView):
    """The input of a plan, built from the arguments of cluster_plan. Raises RefusedError and StateError."""

    def __init__(
        self, action: Any, task_vars: Mapping[str, Any], arguments: Mapping[str, Any]
    ) -> None:
        super().__init__(action, task_vars, arguments)
        if left_out := self.excluded(arguments["left_out"]):
            raise RefusedError(
                "",
                f"A plan covers the whole cluster, but --limit excludes {some(left_out)}. Remove --limit.",
            )

        # The state files.
        self.folder = self.directory or Path()
        self.record = deployed.STATE.read(self.folder)
        self.stored = model.STATE.read(self.folder)
        baseline = drift.finished(drift.STATE.read(self.folder) or {}, self.record)
        operations = operation.read(self.folder)
        self.begun, self.is_applying = operations.upgrade, bool(operations.started)
        self.is_installing = operation.UP in operations.unfinished
        self.unfinished = rollback.read(self.folder)
        self.snapshot = _newest_snapshot(self.groups, self.hostvars)

        # The requested versions and options.
        settings = arguments["settings"]
        self.wanted = wanted_by(self.groups, {}, settings)
        upgrades = is_upgrade(self.record, self.wanted)
        self.invalid = upgrade.problems(
            settings.get("problems", ()), self.check_options.levels, upgrades
        )
        self.overridden = [
            each for each in settings.get("problems", ()) if each["id"] == wrong.OVERRIDDEN
        ]
        self.given = options.read(self.extra, Settled(self.hostvars[self.hosts[0]]))
        # Read serial only from play and extra variables: as a play keyword, it does not see inventory variables.
        if upgrades and "serial" in {*action._task.get_play().vars, *self.extra}:
            self.given = self.given._replace(serial=Values(task_vars, action._loader).get("serial"))
        self.kubespray_path = Path(settings["kubespray"]["path"] if upgrades else "")

        # Probe results, in addition to `cluster` and `situation`.
        self.files = drift.said(arguments["probes"])
        self.runtimes = inspected(arguments["runtimes"])
        self.observed: Mapping[str, Any] = arguments["observed"]
        self.states: Mapping[str, Any] = arguments["states"]
        self.apis: Mapping[str, Any] = arguments["apis"]
        self.forecast = self._drains(arguments["forecast"], upgrades)

        # The differences between the inventory, the state files and the hosts. Changes made by an unfinished upgrade do
        # not count as drift.
        self.conflicts = [*_blocking(arguments["differences"])]
        self.drifted = (
            {} if self.begun and upgrades else drift.changed(baseline, arguments["probes"])
        )
        self.findings = health.evaluate(
            self.cluster,
            self.lost,
            self.drifted,
            self.check_options.levels,
            self.host_levels,
            is_applying=self.is_applying,
            missing=self.missing_objects,
        )
        # Check unchanged settings against the cluster only if there is no drift and no upgrade. Either would cause
        # mismatches that have nothing to do with the setting.
        trusted = {
            name: each
            for name, each in arguments["expected"].get("settings", {}).items()
            if each["is_changed"] or not (self.drifted or upgrades)
        }
        self.effects = Effects(trusted, self.observed)
        try:
            self.settings = self._settings()
            self.release = self._release() if upgrades else None
        except (collection.KubesprayError, OSError, ValueError) as exc:
            raise RefusedError("", str(exc)) from exc

    @property
    def to_repair(self) -> Mapping[str, Sequence[drift.Difference]]:
        """The drift of each host. The deleted API objects count as drift of the first control plane host."""
        deleted = [
            drift.Difference(*each, drift.DELETED) for each in (self.missing_objects or {}).items()
        ]
        first = self.control_plane[0] if deleted else ""
        return {
            **self.drifted,
            **({first: [*self.drifted.get(first, ()), *deleted]} if deleted else {}),
        }

    @property
    def is_upgrading(self) -> bool:
        return bool(self.begun and self.release)

    @property
    def digest(self) -> str:
        """A hash of the hosts, versions and settings. If it changes, a saved plan is out of date."""
        hosts = {
            name: [sorted(host.groups), sorted(self.cluster.addresses(name))]
            for name, host in self.cluster.hosts.items()
        }
        wanted = self.wanted
        return model.digest(
            hosts, dict(wanted.settings), wanted.kubernetes, wanted.kubespray, self.settings.digests
        )

    def _settings(self) -> SettingsDiff:
        before, effects = self.recorded_settings, self.effects
        history = self.history(before, self.wanted.settings)
        if history is None:
            return SettingsDiff({}, changes.NOTHING)
        risks = guard.risks_of(self, self.states, history)
        if before is None:
            unknown = changes.NOTHING._replace(compared=False, drifted=[*self.drifted])
            return SettingsDiff(history.plain, unknown, risks, history=history)
        # A failed step may have applied a value that the inventory no longer has.
        attempted = self.unfinished.attempted
        reverted = {*attempted} - {*history.changed(before.hosts)} if attempted else set()
        changed = changes.find(
            history,
            {
                host: {**digests, **dict.fromkeys(reverted, "differs")}
                for host, digests in effects.corrected(before.hosts).items()
            },
            [*self.drifted],
            changes.unset_facts(self.files),
            unused=effects.unused,
            removable=effects.removable,
        )
        risks += guard.out_of_sight(history, changed.hosts)
        lines = [
            f"{name}: recorded as deployed, but {why}" for name, why in effects.contradicted.items()
        ]
        for name, hosts in changed.hosts.items():
            if name in reverted:
                lines.append(f"{name}: an unfinished apply may have set another value")
            elif name not in effects.contradicted:
                lines += history.describe(name, hosts)
        lines += (
            f"{name}: needs no step, because it only affects how later runs work"
            for name in changed.elsewhere
        )
        pending = dict(effects.open(changed.reached))
        return SettingsDiff(
            history.plain, changed, risks, lines, history.uncompared(), history, pending
        )

    def _drains(self, forecast: Mapping[str, Any], upgrades: bool) -> dict[str, Any]:
        """Adjust each node's drain forecast for its drain variables.

        A node that is no longer in the inventory uses those of localhost, which come from the group `all`.
        """
        hosts, accepted = self.cluster.host_of if upgrades else {}, self.given.budgets
        return {
            node: drains.effective(
                forecast.get(node),
                Settled(self.hostvars[hosts.get(node, "localhost")]),
                accepted,
                upgrades,
            )
            for node in {*forecast, *hosts}
        }

    def _release(self) -> obstacles.Release:
        wanted, etcd_from = self.wanted, releases.etcd_from(self.kubespray_path)
        return obstacles.Release(
            wanted.kubespray, wanted.kubernetes, wanted.etcd, etcd_from, self.invalid
        )


def _newest_snapshot(
    groups: Mapping[str, Sequence[str]], hostvars: Mapping[str, Any]
) -> Path | None:
    try:
        where = SnapshotOptions(groups, hostvars)
        found = store.newest_first(where.directory, deployed.identity(where.inventory_dir))
        return next(found, None)
    except (StoreError, OSError) as exc:
        raise RefusedError("", f"Cannot list the snapshots: {exc}") from exc


def _blocking(found: Mapping[str, Any]) -> Iterator[Problem]:
    """Yield the blocking problems, prefixed with their host, because a plan has no table of hosts."""
    places = {f"{host}: ": place for host, place in found.get("hosts", {}).items()}
    for where, place in {**places, "": found.get("cluster", {})}.items():
        for each in place.get("problems", ()):
            if each["severity"] == "block":
                yield block(each["id"], where + each["message"], fix_of(each))

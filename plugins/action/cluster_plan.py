# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plan what brings a live cluster and its inventory together, and let a plan be carried out only where it fits."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, ClassVar, NamedTuple

from ansible import context
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible import terminal
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import levels
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import (
    drift,
    gather,
    view,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import (
    APPLY,
    PLAN,
    Cluster,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings.wanted import (
    Wanted,
    is_upgrade,
    wanted_by,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import git
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed, roles
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import (
    chosen,
    recorded,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.history import History
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import (
    changes,
    drains,
    guard,
    health,
    model,
    obstacles,
    options,
    plan,
    recovery,
    releases,
    repair,
    reset,
    result,
    run,
    text,
    upgrade,
    way_back,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.api_risks import Risk
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import some

display = Display()


class _Settings(NamedTuple):
    """The present settings against the deployed ones."""

    digests: chosen.Digests
    changed: changes.Changes
    risks: Sequence[Risk] = ()
    lines: Sequence[str] = ()
    uncompared: Sequence[str] = ()


class ActionModule(ControllerAction):
    """Glue: the inventory and registered results to plugin_utils/_lifecycle, and its plan to the disk."""

    spec: ClassVar = {
        "probes": {"type": "dict", "required": True},
        "settings": {"type": "raw", "required": True},
        "differences": {"type": "raw", "required": True},
        "states": {"type": "raw", "default": {}},
        "forecast": {"type": "dict", "default": {}},
        "left_out": {"type": "list", "elements": "str", "default": []},
        "checks": {"type": "dict", "default": {}},
        "host_checks": {"type": "dict", "default": {}},
        "started": {"type": "str", "default": ""},
        "thresholds": {"type": "dict", "default": {}},
        "apply": {"type": "bool", "default": False},
    }
    results = ("settings", "differences")
    results_of_hosts = ("states",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        groups, hostvars = task_vars["groups"], task_vars["hostvars"]
        now = time.time()
        try:
            wishes = levels.read(arguments["checks"], arguments["thresholds"])
            host_checks = {
                host: levels.read(checks, None).levels
                for host, checks in arguments["host_checks"].items()
            }
        except levels.LevelsError as exc:
            raise RefusedError(str(exc), "Invalid check levels or thresholds.") from exc
        cluster, lost = gather.gather(
            groups,
            hostvars,
            arguments["probes"],
            arguments["left_out"],
            wishes.thresholds,
            gather.started(arguments["started"], now),
            now,
        )
        left_out = [host for host in cluster.hosts if host in arguments["left_out"]]
        # No group of hosts has localhost, whose play is to have the steps follow.
        if left_out or (arguments["apply"] and context.CLIARGS.get("subset")):
            without = f", and {some(left_out)} was left out" if left_out else ""
            raise RefusedError(
                "", f"A plan is about the whole cluster{without}. Leave --limit out."
            )
        folder = Path(str(hostvars[next(iter(cluster.hosts))]["inventory_dir"]))
        record = deployed.STATE.read(folder)
        stored = model.STATE.read(folder)
        wanted = wanted_by(groups, {}, arguments["settings"])
        hosts = {
            name: [sorted(host.groups), sorted(cluster.addresses(name))]
            for name, host in cluster.hosts.items()
        }
        baseline = drift.finished(drift.STATE.read(folder) or {}, record)
        drifted = drift.changed(baseline, arguments["probes"])
        findings = health.evaluate(cluster, lost, drifted, wishes.levels, host_checks)
        given = options.read(
            load_extra_vars(self._loader), Settled(hostvars[next(iter(cluster.hosts))])
        )
        settings = self._settings(folder, cluster, [*drifted], wanted.settings, arguments["states"])
        upgrades = is_upgrade(record, wanted)
        offered = None if upgrades else repair.step(drifted)
        changed = settings.changed._replace(repair=offered if given.repair else None)
        found = (
            _blocking(arguments["differences"]),
            _drains(cluster, arguments["forecast"], hostvars, given.budgets, upgrades),
            {**groups, roles.ETCD: roles.etcd_members(groups, hostvars)},
            model.digest(
                hosts, dict(wanted.settings), wanted.kubernetes, wanted.kubespray, settings.digests
            ),
            changed,
        )
        if record and upgrades:
            release = _release(arguments["settings"], wanted, wishes)
            made = upgrade.make(cluster, lost, record, *found, release)
        else:
            made = plan.make(cluster, lost, record, *found)
        made = guard.restrict(made, guard.refusals(settings.risks, given.confirmed))
        # Files of this form only: snapshot keeps what it has not finished under another name.
        snapshots = sorted((folder / ".k8n" / "snapshots").glob("*Z.tar.gz"))
        firsts = {
            name for each in ("etcd", "kube_control_plane") for name in groups.get(each, ())[:1]
        }
        newest = snapshots[-1] if snapshots else None
        gone = recovery.judge(cluster, record, firsts, newest)
        back = way_back.planned(cluster, record, newest)
        if isinstance(back, model.Step):
            made = made._replace(steps=(back,), refused=())
        elif back:
            made = made._replace(steps=(), refused=(back,))
        elif gone:
            made = made._replace(steps=(), refused=((gone.lost, gone.first), *made.refused))
        path = folder / run.SAVED
        go = arguments["apply"] and bool(made.steps)
        # A saved plan without steps approves nothing.
        saved = stored if go and stored and stored.steps else None
        left = made if saved is None else made.left_of(saved)
        if left is None:
            stale = f"The plan in {path} no longer fits: the cluster, the inventory or the settings have changed since."
            summary = result.of(
                made._replace(steps=(), refused=((stale, ""),)), findings, settings.lines
            )
            self._report(folder, summary)
            raise RefusedError(
                "",
                f"{stale} Nothing was done. Run {PLAN}, and look at what it says now.",
                **summary,
            )
        made = left
        review = [
            *text.settings(settings.lines, settings.uncompared),
            *guard.confirmations(settings.risks, given.confirmed),
        ]
        lines = text.lines(made, run.times(folder), changed.compared, findings, review)
        say("\n".join(["", *lines, *text.offer(made, offered if findings.drift else None), ""]))
        if gone:
            say(
                "\n"
                + "\n".join([gone.verdict] if back else [gone.title, gone.verdict, gone.way])
                + "\n"
            )
        summary = result.of(made, findings, settings.lines)
        self._report(folder, summary)
        if made.refused and not made.steps:
            raise RefusedError(
                "", "Nothing was done; what is refused, and why, is said above.", **summary
            )
        if go and saved is None:
            _ask()
        if not self._task.check_mode:
            wiped = [
                host for step in made.steps if step.what == model.REMOVE for host in step.hosts
            ]
            if go and wiped:
                self._ask_before_reset(wiped, reset.name_of(record, arguments["settings"]))
            model.STATE.write(folder, made.text())
            if made.steps and not arguments["apply"]:
                say(f"The plan is in {path}. To carry it out: {APPLY}{given.arguments()}\n")
        return {
            **summary,
            "path": str(path),
            "go": go and not self._task.check_mode,
        }

    def _ask_before_reset(self, hosts: Sequence[str], name: str) -> None:
        """A line that was lost from the inventory must not wipe a host, also where a script runs plan and apply."""
        say(f"RESET: {some(hosts)} of the cluster {name}.\n")
        given = load_extra_vars(self._loader).get(reset.VARIABLE)
        reset.named(name, given, display, "it" if len(hosts) == 1 else "them")

    def _report(self, folder: Path, summary: Mapping[str, Any]) -> None:
        if not self._task.check_mode:
            git.protect(folder)
            result.STATE.write(folder, result.STATE.dumps(summary))
        say(f"RESULT: {summary['outcome']}\n")

    def _settings(
        self,
        folder: Path,
        cluster: Cluster,
        drifted: Sequence[str],
        others: Iterable[str],
        states: Mapping[str, Any],
    ) -> _Settings:
        before = recorded.STATE.read(folder)
        try:
            found = chosen.of_task(self._task, self._loader, [*cluster.hosts], others)
            if found is None:
                return _Settings({}, changes.NOTHING)
            history = History(found, before, recorded.KEY.read(folder))
            risks = guard.of_task(self._task, self._loader, cluster.control_plane, states, history)
            if before is None:
                return _Settings(found.digests, changes.NOTHING._replace(compared=False), risks)
            changed = changes.find(history, before.hosts, drifted)
            lines = [
                line
                for name, hosts in changed.hosts.items()
                for line in history.describe(name, hosts)
            ]
            return _Settings(found.digests, changed, risks, lines, history.uncompared())
        except (collection.KubesprayError, OSError, ValueError) as exc:
            raise RefusedError("", str(exc)) from exc


def _drains(
    cluster: Cluster,
    forecast: Mapping[str, Any],
    hostvars: Mapping[str, Any],
    accepted: Sequence[str],
    upgrades: bool,
) -> dict[str, Any]:
    """A node that has left the inventory has the variables of the group all, as localhost does."""
    hosts = (
        {node["name"]: host for host, node in view.nodes_of(cluster).items()} if upgrades else {}
    )
    return {
        node: drains.effective(
            forecast.get(node), Settled(hostvars[hosts.get(node, "localhost")]), accepted, upgrades
        )
        for node in {*forecast, *hosts}
    }


def _release(
    settings: Mapping[str, Any], wanted: Wanted, wishes: levels.Wishes
) -> obstacles.Release:
    """What the installed Kubespray brings, by what kubespray_settings returned."""
    try:
        etcd_from = releases.etcd_from(Path(settings["kubespray"]["path"]))
    except (collection.KubesprayError, OSError) as exc:
        raise RefusedError("", str(exc)) from exc
    problems = upgrade.problems(settings["problems"], wishes.levels)
    return obstacles.Release(wanted.kubespray, wanted.kubernetes, wanted.etcd, etcd_from, problems)


def _blocking(found: Mapping[str, Any]) -> Iterator[Problem]:
    """A plan has no table of hosts, which would say who "this host" is."""
    places = {f"{host}: ": place for host, place in found.get("hosts", {}).items()}
    for where, place in {**places, "": found.get("cluster", {})}.items():
        for each in place.get("problems", ()):
            if each["severity"] == "block":
                yield block(each["id"], where + each["message"], each["fix"])


def _ask() -> None:
    """Without a saved plan somebody has to have seen this one."""
    try:
        agreed = terminal.agreed(display, "Carry this out?", default=False)
    except terminal.StoppedError:
        agreed = False
    if not agreed:
        said = "Nobody has agreed" if agreed is None else "Stopped"
        raise RefusedError("", f"{said}. Nothing was done. Run k8n.cluster.plan first, then this.")

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plan what brings a live cluster and its inventory together, and let a plan be carried out only where it fits."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, ClassVar

from ansible import context
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible import terminal
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import levels
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import drift, gather
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import APPLY, PLAN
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
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import (
    changes,
    health,
    model,
    obstacles,
    plan,
    recovery,
    releases,
    reset,
    run,
    text,
    upgrade,
    way_back,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import some

display = Display()


class ActionModule(ControllerAction):
    """Glue: the inventory and registered results to plugin_utils/_lifecycle, and its plan to the disk."""

    spec: ClassVar = {
        "probes": {"type": "dict", "required": True},
        "settings": {"type": "raw", "required": True},
        "differences": {"type": "raw", "required": True},
        "forecast": {"type": "dict", "default": {}},
        "left_out": {"type": "list", "elements": "str", "default": []},
        "checks": {"type": "dict", "default": {}},
        "host_checks": {"type": "dict", "default": {}},
        "started": {"type": "str", "default": ""},
        "thresholds": {"type": "dict", "default": {}},
        "apply": {"type": "bool", "default": False},
    }
    results = ("settings", "differences")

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
        settings, changed = self._changed(folder, list(cluster.hosts), [*drifted], wanted.settings)
        found = (
            _blocking(arguments["differences"]),
            arguments["forecast"],
            {**groups, roles.ETCD: roles.etcd_members(groups, hostvars)},
            model.digest(
                hosts, dict(wanted.settings), wanted.kubernetes, wanted.kubespray, settings
            ),
            changed,
        )
        if record and is_upgrade(record, wanted):
            release = _release(arguments["settings"], wanted, wishes)
            made = upgrade.make(cluster, lost, record, *found, release)
        else:
            made = plan.make(cluster, lost, record, *found)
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
            raise RefusedError(
                "",
                f"The plan in {path} no longer fits: the cluster, the inventory or the settings have changed since. "
                f"Nothing was done. Run {PLAN}, and look at what it says now.",
            )
        made = left
        say(
            "\n" + "\n".join(text.lines(made, run.times(folder), changed.compared, findings)) + "\n"
        )
        if gone:
            say(
                "\n"
                + "\n".join([gone.verdict] if back else [gone.title, gone.verdict, gone.way])
                + "\n"
            )
        if made.refused and not made.steps:
            raise RefusedError("", "Nothing was done; what is refused, and why, is said above.")
        if go and saved is None:
            _ask()
        if not self._task.check_mode:
            wiped = [
                host for step in made.steps if step.what == model.REMOVE for host in step.hosts
            ]
            if go and wiped:
                self._ask_before_reset(wiped, reset.name_of(record, arguments["settings"]))
            git.protect(folder)
            model.STATE.write(folder, made.text())
            if made.steps and not arguments["apply"]:
                say(f"The plan is in {path}. To carry it out: {APPLY}\n")
        return {
            "steps": [step.title for step in made.steps],
            "refused": [what for what, _fix in made.refused],
            "path": str(path),
            "go": go and not self._task.check_mode,
        }

    def _ask_before_reset(self, hosts: Sequence[str], name: str) -> None:
        """A line that was lost from the inventory must not wipe a host, also where a script runs plan and apply."""
        say(f"RESET: {some(hosts)} of the cluster {name}.\n")
        given = load_extra_vars(self._loader).get(reset.VARIABLE)
        reset.named(name, given, display, "it" if len(hosts) == 1 else "them")

    def _changed(
        self,
        folder: Path,
        hosts: Sequence[str],
        drifted: Sequence[str],
        others: Iterable[str],
    ) -> tuple[chosen.Digests, changes.Changes]:
        """What is set for Kubespray, and what of that is no longer what was deployed."""
        try:
            found = chosen.of_task(self._task, self._loader, hosts, others)
            if found is None:
                return {}, changes.NOTHING
            before = recorded.STATE.read(folder)
            if before is None:
                return found.digests, changes.NOTHING._replace(compared=False)
            return found.digests, changes.find(found, before, drifted)
        except (collection.KubesprayError, OSError, ValueError) as exc:
            raise RefusedError("", str(exc)) from exc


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


def _blocking(result: Mapping[str, Any]) -> Iterator[Problem]:
    """A plan has no table of hosts, which would say who "this host" is."""
    places = {f"{host}: ": place for host, place in result.get("hosts", {}).items()}
    for where, place in {**places, "": result.get("cluster", {})}.items():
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

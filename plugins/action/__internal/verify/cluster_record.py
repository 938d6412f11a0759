# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Record the deployed hosts and settings in state files next to the inventory."""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any, ClassVar

from ansible import context
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.module_utils._host.x509 import Identity
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import drift, situation
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings.wanted import (
    is_upgrade,
    wanted_by,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import record
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import (
    git,
    operation,
    rollback,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import (
    deployed,
    roles,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import (
    recorded,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.history import History
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.differences import changes
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.effects import outcome
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.effects.model import STEP
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.effects.verdicts import (
    Status,
    Verdict,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.risks import (
    calico,
    manual_edits,
    provenance,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.text import refusals
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.installed import parse
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.outside import is_word

display = Display()
# The variables that can give a host's address in the recorded node list, in order of preference.
_ADDRESSES = ("ip", "ip6", "ansible_host")


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_inventory/deployed."""

    spec: ClassVar = {
        "settings": {"type": "raw", "default": {}},
        "etcd_names": {"type": "dict", "default": {}},
        "nodes": {"type": "list", "elements": "str", "default": []},
        "probes": {"type": "raw", "default": {}},
        "expected": {"type": "raw", "default": {}},
        "observed": {"type": "raw", "default": {}},
        "installed": {"type": "bool", "default": False},
        "adopt": {"type": "bool", "default": False},
    }
    results = ("settings", "expected")
    results_of_hosts = ("observed", "probes")

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view = RunView(self, task_vars)
        inventory, hostvars, heads, folder = (
            view.groups,
            view.hostvars,
            view.control_plane,
            view.directory,
        )
        if not (heads and folder):
            return {"path": None}
        # Write state only in a cluster directory, when adopting a cluster, or after an installation.
        marks = (record.FILE, deployed.FILE)
        is_wanted = arguments["adopt"] or (arguments["installed"] and os.access(folder, os.W_OK))
        if not (is_wanted or any((folder / mark).is_file() for mark in marks)):
            return {"path": None}
        # If kubeadm manages etcd, the inventory may have no etcd group. The control plane hosts are then the members.
        inventory = {**inventory, roles.ETCD: inventory.get(roles.ETCD) or heads}
        variables = {name: Settled(hostvars[name]) for name in view.hosts}
        addresses = {name: _address(variables[name], name) for name in variables}
        wanted = wanted_by(inventory, {}, arguments["settings"])
        before_this = deployed.STATE.read(folder, arguments["adopt"])
        # Do not record during an unfinished upgrade. verify passes once the control plane is upgraded, and with the new
        # versions recorded, no plan would finish the upgrade.
        is_checked = not (arguments["installed"] or arguments["adopt"])
        if is_checked and is_upgrade(before_this, wanted) and operation.read(folder).upgrade:
            return {"path": None}
        # Do not record the hosts while an apply or up is unfinished. A new node can be Ready before Kubespray has
        # finished with it, and once the node is recorded, the resumed run would skip its remaining tasks.
        if is_checked and not view.extra.get("k8n_verify_after_step") and _is_changing(folder):
            self._settle(folder, operation.RESTORE)
            return {"path": None}
        settings = recorded.STATE.read(folder, arguments["adopt"])
        made = deployed.of_groups(inventory, addresses)
        left = deployed.leaving(before_this, addresses, arguments["nodes"])
        reached = {name: _plain(variables[name], "ansible_host") for name in addresses}
        if before_this:
            reached |= {host.name: before_this.reached.get(host.name, "") for host in left}
        text = made._replace(
            hosts=made.hosts + left,
            reached={
                name: where
                for name, where in reached.items()
                if where not in ("", addresses.get(name))
            },
            names=arguments["etcd_names"],
            settings=wanted.settings,
            ca=_identity(arguments["probes"], heads) or deployed.identity(folder),
            versions=deployed.versions(
                wanted.kubernetes, wanted.kubespray, before_this, arguments["installed"]
            ),
        ).text()
        path = folder / deployed.FILE
        if not self._task.check_mode:
            git.protect(folder)
        before = deployed.STATE.write(folder, text, self._task.check_mode, arguments["adopt"])
        if text != before and not self._task.check_mode:
            say(
                f"\nThe deployed hosts and settings are recorded in {path}. It keeps host roles stable when nodes "
                "are added or removed. Commit that file.\n"
            )
        # If no state is recorded yet, the cluster was just deployed or is accepted as it is, so its current variables
        # count as deployed.
        first = before_this is None
        self._remember(
            folder,
            view,
            wanted.settings,
            arguments,
            first,
            None if arguments["adopt"] else settings,
        )
        by_hand = [operation.APPLY] if arguments["adopt"] else []
        self._settle(folder, operation.UP, operation.RESTORE, *by_hand)
        for warning in git.warnings(folder):
            say(f"WARNING: {warning}")
        return {
            "changed": text != before,
            "path": str(path),
            "diff": {
                "before": before,
                "after": text,
                "before_header": str(path),
                "after_header": str(path),
            },
        }

    def _settle(self, folder: Path, *names: str) -> None:
        if not self._task.check_mode:
            # Ignore a damaged .k8n/operation.json here: the playbooks that need the file report the error.
            with suppress(StateError):
                operation.settle(folder, *names)

    def _outcome(self, folder: Path, arguments: Mapping[str, Any]) -> dict[str, Verdict]:
        step = load_extra_vars(self._loader).get(STEP, {})
        found = outcome.after_run(
            arguments["expected"].get("settings", {}), arguments["observed"], step
        )
        if found and step:
            outcome.save(folder, found)
        elif found:
            say(outcome.text(found))
        return found

    def _remember(
        self,
        folder: Path,
        view: RunView,
        others: Iterable[str],
        arguments: Mapping[str, Any],
        first: bool,
        before: recorded.Recorded | None,
    ) -> None:
        """Record Kubespray's variables in .k8n/settings.json, so that plan can detect later changes to them.

        `others` names the variables to leave out, because they are recorded and compared separately.
        """
        # After a Kubespray run with --tags or --skip-tags, do not record the variables as deployed: the skipped tasks
        # may have been needed to apply them.
        tags = {*context.CLIARGS.get("tags", ("all",)), *context.CLIARGS.get("skip_tags", ())}
        installed = first or arguments["adopt"] or (arguments["installed"] and tags == {"all"})
        # If Kubespray has not run, record only added and removed hosts. The current variables may never have been
        # deployed, and recording them would hide them from plan.
        if not installed and before is None:
            return
        if not installed and before and before.hosts.keys() == {*view.hosts} and not before.is_due:
            return
        key = recorded.KEY.read(folder)
        verdicts = self._outcome(folder, arguments) if installed else {}
        try:
            if view.root and not key:
                key = recorded.create_key(folder, self._task.check_mode)
            if history := view.history(before, others, key=key):
                digests = changes.to_record(
                    history,
                    before.hosts if before else None,
                    installed,
                    # The settings that have not taken effect yet, which keep their previously recorded values. If
                    # nothing is recorded yet (adopt), their current values are recorded: plan checks them again, and
                    # needs the values to find leftover files and objects.
                    [name for name, each in verdicts.items() if each.needs_run and before],
                    [name for name, each in verdicts.items() if each.status is Status.IN_EFFECT],
                )
                edits = (
                    _show_edits(history, folder, view.control_plane[0], arguments["observed"])
                    if arguments["adopt"]
                    else None
                )
                text = history.text(digests, installed, edits)
                recorded.STATE.write(folder, text, self._task.check_mode, arguments["adopt"])
                if installed and not self._task.check_mode:
                    rollback.clear(folder)
        except Exception as exc:  # only warn: the cluster is healthy, and only plan needs the file
            display.warning(
                f"{changes.FILE} was not written, so k8n.cluster.plan may wrongly report changed settings: {exc}"
            )


def _identity(probes: Mapping[str, Any], control_plane: Iterable[str]) -> Identity:
    found = situation.installed(probes)
    hosts = filter(None, (parse(found.get(host)) for host in control_plane))
    return next((each.ca_keys for each in hosts if each.ca_keys), {})


def _is_changing(folder: Path) -> bool:
    """Return whether a run of apply or up has started and not finished.

    A failed up does not count: it may have failed only in its final verification, which has now passed.
    """
    try:
        operations = operation.read(folder)
    except StateError:
        return False
    up = operations.unfinished.get(operation.UP)
    return bool(operations.started or (up and up.state != operation.FAILED))


def _show_edits(
    history: History, folder: Path, first: str, observed: Mapping[str, Any]
) -> recorded.Tables:
    """Print the manual edits, and return them for settings.json."""
    try:
        edits = manual_edits.find(history, drift.STATE.read(folder) or {}, observed=observed)
        asserted = calico.find(history, first, observed)
        lines = [
            *edits.lines,
            manual_edits.NOT_COMPARED,
            *asserted.lines,
            *refusals(asserted.refusals, "WARNING"),
        ]
        say("\n".join([*lines, ""]))
        return provenance.to_record(history.root, edits.edits)
    except Exception as exc:  # only warn: adopt has succeeded, and plan checks for edits again
        display.warning(f"The hosts were not checked for manual edits: {exc}")
        return {}


def _address(variables: Any, name: str) -> str:
    return next(filter(None, (_plain(variables, variable) for variable in _ADDRESSES)), name)


def _plain(variables: Any, variable: str) -> str:
    """Return a variable's value, or "" unless it is an address or name. It may come from an untrusted fact."""
    value = str(variables.get(variable) or "")
    return value if is_word(value) else ""

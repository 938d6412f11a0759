# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Diagnose whether the cluster needs recovery, using the hosts and the state files, and advise the next step."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._host.control_plane import API_SERVER
from ansible_collections.k8n.cluster.plugins.module_utils._host.installed import STOPPED_API_SERVER
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    Problem,
    block,
    on_control_node,
    on_host,
)

from ..._ansible.settled import Settled
from ..._files.snapshots import store
from ..._files.snapshots.options import Options, StoreError
from ..._files.state import operation
from ..._files.state.store import DIRECTORY, StateError
from ..._inventory import deployed
from ..._live.cluster import Cluster
from ..._live.diagnosis import NOTHING, Action, Backup, Diagnosis, Known, State, diagnose
from ..._live.installed import Hosts
from ..._progress import notice
from ..._progress.command import STEP
from ..._text.words import some
from ..commands import playbook
from ..model import INVENTORY, Check, Stage
from ..probed import found

ID = "cluster_needs_recovery"
CHECKS = (
    Check(
        ID,
        "no host has lost its installation or its etcd data",
        "block",
        Stage.INVENTORY,
        INVENTORY,
    ),
)
# The name of an extra variable that marks a playbook run as part of a cluster recovery.
RECOVERING = "_k8n_recovering"
_UPGRADE = "upgrade_unfinished"
KEEP_DATA = ("-e", "k8n_restore_data=false")
_KEYS_LOST = "The Kubernetes CA key, the service account key and any encryption key were only on the control plane."


class Situation(NamedTuple):
    """A diagnosis with its inputs. `fix` tells the user how to carry out the recommended action."""

    hosts: Hosts
    diagnosis: Diagnosis
    fix: str
    record: deployed.Deployed | None = None
    # The hosts that an unfinished upgrade has cordoned.
    cordons: Sequence[str] = ()

    @property
    def message(self) -> str:
        found = {
            state: self.diagnosis.hosts(state) for state in State if state is not State.HEALTHY
        }
        sentences = [
            f"{some(hosts)} {'are' if hosts[1:] else 'is'} {state.value}."
            for state, hosts in found.items()
            if hosts
        ]
        if self.diagnosis.blocks and self.diagnosis.survivors:
            sentences.append(f"The etcd data is on {some(self.diagnosis.survivors)}.")
        return " ".join(sentences) or "An operation is unfinished."

    @property
    def problems(self) -> list[Problem]:
        return [block(ID, self.message, self.fix)] if self.diagnosis.blocks else []

    @property
    def text(self) -> str:
        """The text that is printed before the findings; empty if no action is needed."""
        return f"DIAGNOSIS: {self.message}\nNEXT: {self.fix}" if self.fix else ""


def add_to(result: dict[str, Any], situation: Situation) -> dict[str, Any]:
    """Add a cluster's recovery diagnosis to the result of a check task, and return the extended result.

    It becomes a finding if it blocks, and also the key "diagnosis", whose text preflight_report prints first.
    """
    result["cluster"]["problems"] += situation.problems
    if {*situation.diagnosis.states.values()} == {State.HEALTHY} and not situation.problems:
        result["cluster"]["passed"].append(ID)
    affected = situation.diagnosis.hosts(*{*State} - {State.HEALTHY, State.DOWN})
    diagnosis: dict[str, Any] = {"text": situation.text, "hosts": affected}
    if situation.diagnosis.action is Action.RESUME_UPGRADE:
        diagnosis["upgrade"] = {
            "cordons": [*situation.cordons],
            "problem": block(_UPGRADE, "An upgrade is unfinished.", situation.fix),
        }
    return {**result, "diagnosis": diagnosis}


def installed(probes: Mapping[str, Any]) -> dict[str, Any]:
    """Return each host's "installed" part from the results of cluster_probe or node_probe.

    A node_probe result counts only if the probe ran as root: otherwise an installed host would look empty.
    """
    return {
        host: found(probe, "host", "installed")
        if found(probe, "root")
        else found(probe, "installed")
        for host, probe in probes.items()
    }


def of_run(
    groups: Mapping[str, Sequence[str]],
    hostvars: Mapping[str, Any],
    results: Mapping[str, Any],
    cluster: Cluster | None = None,
) -> Situation:
    """Diagnose the cluster of this run.

    `results` maps each host to its restore_probe result. `cluster`, if given, adds the state from the API server.
    """
    hosts = Hosts.of(groups, hostvars, results)
    if not any(hosts.found.values()):
        return Situation(hosts, NOTHING, "")
    options, record, snapshot = Options(groups, hostvars), None, None
    # Ignore an unreadable state file or snapshot directory here; other checks report them.
    with contextlib.suppress(StateError):
        record = deployed.STATE.read(options.inventory_dir)
    with contextlib.suppress(StoreError, OSError):
        snapshot = store.latest(options.directory, record.ca if record else {})
    operations = operation.Record()
    with contextlib.suppress(StateError):
        operations = operation.read(options.inventory_dir)
    known = Known(nodes={*cluster.node_of} if cluster else ())
    if record:
        known = Known(
            {each.name for each in record.control_plane},
            {each.name for each in record.etcd},
            {each.name for each in record.hosts},
            unfinished=_unfinished(options.inventory_dir, record, cluster, operations),
        )
    if snapshot:
        complete = store.kind(snapshot) != store.WITHOUT_KEYS
        known = known._replace(backup=Backup.COMPLETE if complete else Backup.WITHOUT_KEYS)
    diagnosis = diagnose(hosts, known)
    if diagnosis.action is Action.START_API:
        return Situation(hosts, diagnosis, _start_api(hosts, hostvars), record)
    fix = advice(diagnosis, snapshot)
    resumed = {
        Action.RESUME_UPGRADE: operation.APPLY,
        Action.RESUME_MAINTENANCE: operation.MAINTAIN,
    }
    if attempt := operations.unfinished.get(resumed.get(diagnosis.action, "")):
        is_running = attempt.state == operation.RUNNING
        fix = (
            "Wait until it has finished."
            if is_running
            else Fix(Fix(fix).text, [on_control_node(notice.command(attempt))])
        )
    return Situation(
        hosts, diagnosis, fix, record, operations.upgrade.cordons if operations.upgrade else ()
    )


def _unfinished(
    directory: Path,
    record: deployed.Deployed,
    cluster: Cluster | None,
    operations: operation.Record,
) -> Action:
    """Return the action that resumes an unfinished maintenance or upgrade, or Action.NONE.

    The state files alone are not trusted. For example, a recorded maintenance counts only if a node is still cordoned.
    """
    nodes = cluster.nodes or () if cluster and STEP not in os.environ else ()
    if (directory / DIRECTORY / "maintain.json").exists() and any(node.cordoned for node in nodes):
        return Action.RESUME_MAINTENANCE
    upgraded = {node.version.removeprefix("v") for node in nodes} - {
        record.versions.get("kubernetes")
    }
    return (
        Action.RESUME_UPGRADE
        if (nodes and operations.upgrade) or (upgraded and operations.started)
        else Action.NONE
    )


def _start_api(hosts: Hosts, hostvars: Mapping[str, Any]) -> Fix:
    places = {
        host: Settled(hostvars[host]).get("kube_config_dir") or "/etc/kubernetes"
        for host in hosts.having("api_stopped")
    }
    return Fix(
        "An interrupted restore has stopped the API server. Start it on the data that etcd has now. If you were "
        "returning to a snapshot, repeat that restore afterwards.",
        [
            on_host(["mv", f"{at}/{STOPPED_API_SERVER}", f"{at}/{API_SERVER}"], host)
            for host, at in places.items()
        ],
    )


def advice(diagnosis: Diagnosis, snapshot: Path | None) -> str:
    """Return the advice and the command for the diagnosed action. START_API is handled by _start_api()."""
    name = snapshot.name if snapshot else store.LATEST
    restore = ("restore", "-e", f"k8n_snapshot={name}")
    elsewhere = "If you have a complete snapshot elsewhere, copy it to the snapshot directory and verify again."
    text, *command = {
        Action.NONE: ("",),
        Action.START_HOSTS: (
            "Start each host that is down, or fix access to it. If a host is lost, reinstall it with the same name "
            "and address, or remove it from the inventory. Do not run Kubespray's recover_control_plane.yml, which "
            "can delete the remaining etcd data.",
            "verify",
        ),
        Action.SEPARATE_CLUSTERS: (
            "The hosts have different Kubernetes CAs. Check their addresses in the inventory. If those are correct, "
            "decide which cluster to keep, back up the other hosts and reinstall their operating system.",
            "verify",
        ),
        Action.REINSTALL: ("Install the lost hosts again with the cluster's keys. Do not edit the inventory.", "plan"),
        Action.RECOVER_MEMBERS: (
            "If a data disk is unmounted, mount it. Otherwise plan the recovery of etcd.",
            "plan",
        ),
        Action.RESTORE_KEYS: (
            "Rebuild the control plane with the keys of the snapshot. The current etcd data is kept.",
            *restore, *KEEP_DATA,
        ),
        Action.REPLACE_KEYS: (
            f"The data is saved in {name}, but no snapshot here has the Kubernetes keys. {elsewhere} Otherwise "
            "rebuild the control plane with new keys: all objects are kept, all containers restart, and existing "
            "kubeconfig files and service account tokens stop working.",
            *restore, *KEEP_DATA,
        ),
        Action.RESTORE_DATA: (
            "If a data disk is unmounted, mount it. Otherwise restore the snapshot; all later changes are lost."
            + ("" if diagnosis.blocks else " For a new, empty cluster instead, run k8n.cluster.reset first."),
            *restore,
        ),
        Action.SAVE_DATA: (
            f"There is no snapshot. {_KEYS_LOST} Save the etcd data first, then verify again.",
            "snapshot",
        ),
        Action.FIND_BACKUP: (
            "No etcd member has usable data, and no snapshot here can restore the cluster. If a data disk is "
            f"unmounted, mount it. {elsewhere} Without either, the cluster is lost: save the volumes, then run "
            "k8n.cluster.reset and k8n.cluster.deploy.",
            "verify",
        ),
        Action.REBUILD_KUBEADM: (
            "With kubeadm-managed etcd, Kubespray cannot join these hosts to the remaining ones. Once you have a "
            "current snapshot, reinstall the other control plane hosts too, and verify again to restore it.",
            "snapshot" if diagnosis.survivors else "verify",
        ),
        Action.RESUME_MAINTENANCE: ("Resume the maintenance, with the same variables.", "maintain"),
        Action.RESUME_UPGRADE: ("Resume the upgrade.", "plan"),
    }[diagnosis.action]  # fmt: skip
    if not command:
        return ""
    return Fix(text, [playbook(*command, purpose="Then" if command == ["verify"] else "")])

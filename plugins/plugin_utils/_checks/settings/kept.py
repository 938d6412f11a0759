# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the inventory matches the live cluster, as reported by its hosts and .k8n/deployed.json.

Kubespray makes no such comparison. After a mismatch, its cluster.yml could create a second cluster, move etcd or
control plane members, or apply a network change only partially.
"""

from __future__ import annotations

import shlex
from collections.abc import Collection, Iterator, Mapping, Sequence
from pathlib import Path
from types import MappingProxyType
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    block,
    on_control_node,
    on_host,
)

from ..._files.state.store import StateError
from ..._inventory.deployed import FILE, STATE, Deployed, Settings
from ..._inventory.roles import CONTROL_PLANE, ETCD
from ..._kubespray.collection import selecting
from ..._kubespray.settings import recorded
from ..._text.outside import address, word
from ..._text.words import some
from ..deployed import drift
from ..deployed.model import CLUSTER, PLAN, hosts_of
from ..deployed.shape import fits
from ..isolation import isolated_by_place
from ..model import HOST, INVENTORY, Check, Finding, Judged, Stage, Unknown, by_place
from ..reasons import NO_SETTINGS
from . import ahead, identity, live
from .wanted import Wanted, is_upgrade, wanted_by

LEFT = "control_plane_left"
_MOVED, _SETTING = "cluster_member_moved", "cluster_setting_changed"
_KUBESPRAY, _VERSION = "kubespray_changed", "kubernetes_version_differs"
_UNREADABLE = "state_unreadable"
# The checks that report a version mismatch between Kubespray and the cluster. They are expected to fail until an
# upgrade has finished.
BY_UPGRADE = frozenset({_KUBESPRAY, _VERSION})
_RUNS = Check(
    _VERSION,
    "the running Kubernetes version matches the one to install",
    "block",
    Stage.REMAINS,
    HOST,
)
HOST_CHECKS = (_RUNS, ahead.CHECK)
CLUSTER_CHECKS = (
    Check(
        _MOVED,
        "the control plane and etcd groups match the live cluster, in order",
        "block",
        Stage.INVENTORY,
        INVENTORY,
    ),
    Check(
        LEFT,
        "no control plane host of the live cluster has left the inventory",
        "block",
        Stage.INVENTORY,
        INVENTORY,
    ),
    Check(
        _SETTING,
        "settings that cannot be changed match the live cluster",
        "block",
        Stage.INVENTORY,
        INVENTORY,
    ),
    Check(
        _KUBESPRAY,
        "the installed Kubespray release is the one that deployed the cluster",
        "block",
        Stage.INVENTORY,
        INVENTORY,
    ),
)
_STATE = Check(
    _UNREADABLE, "the state files in .k8n can be read", "block", Stage.INVENTORY, INVENTORY
)
CHECKS = (*HOST_CHECKS, *CLUSTER_CHECKS, _STATE, identity.CHECK)

_SILENT = f"No control plane host reported whether a cluster runs there, and there is no {FILE}."
_GROUPS = {CONTROL_PLANE: "control plane", ETCD: "etcd"}
_CHANGE = {
    CONTROL_PLANE: "Add new hosts at the end of the group. To replace the first host, remove it from the inventory "
    "after another host has joined the control plane.",
    ETCD: "Changing the etcd members requires a plan.",
}
# The damage if Kubespray changed one of these settings on a live cluster, which it would do silently.
_LOSES = {
    "etcd_data_dir": "etcd would start without its data",
    "containerd_storage_dir": "containerd would lose track of the running containers",
}
_LOCAL = frozenset({"127.0.0.1", "::1", "localhost"})
UPGRADE = "ansible-playbook k8n.cluster.kubespray -b -e k8n_playbook=upgrade_cluster"


def check(
    groups: Mapping[str, Sequence[str]],
    addresses: Mapping[str, Mapping[str, Any]],
    found: Mapping[str, Any],
    states: Mapping[str, Mapping[str, Any]],
    folder: Path | None,
    planned: Mapping[str, Sequence[str]] = MappingProxyType({}),
) -> dict[str, Any]:
    """Compare the inventory with the live cluster, and return the result of the deployed_check action.

    `folder` is the inventory directory, or None to ignore its state files. `planned` maps a group to the ordered hosts
    that the apply playbook is about to give it; that change is not reported. If `planned` has the key "upgrade",
    version differences are not reported either. For the other arguments, see wanted_by() and judge().
    """
    unreadable = dict(_unreadable(folder)) if folder else {}
    record = STATE.read(folder) if folder and FILE not in unreadable else None
    wanted = wanted_by(groups, addresses, found)
    checks = {**dict.fromkeys(states, (_RUNS,)), CLUSTER: CLUSTER_CHECKS}
    said = by_place(isolated_by_place(checks, judge, wanted, record, states, planned))
    if "upgrade" in planned:
        said = {
            place: [
                each for each in found if not (isinstance(each, dict) and each["id"] in BY_UPGRADE)
            ]
            for place, found in said.items()
        }
    if FILE in unreadable:
        said.setdefault(CLUSTER, []).append(Unknown(_MOVED, f"{FILE} cannot be read."))
    hosts = {host: Judged() for host, state in states.items() if live.control_plane(state)}
    for host, judged in hosts.items():
        judged.add([_RUNS], said.get(host, ()))
    for host, state in states.items():
        if ahead.programs(state):
            hosts.setdefault(host, Judged()).add([ahead.CHECK], ahead.judge(wanted, state))
    whole = Judged()
    whole.add(CLUSTER_CHECKS, said.get(CLUSTER, ()))
    if folder:
        whole.add([_STATE], [*unreadable.values()])
    return {
        "hosts": {host: judged.as_dict() for host, judged in hosts.items()},
        "cluster": whole.as_dict(),
        "upgrade": is_upgrade(record, wanted),
    }


def _unreadable(folder: Path) -> Iterator[tuple[Path, Finding]]:
    """Yield (path, finding) for each unreadable state file.

    A deploy must stop before Kubespray runs if it would be unable to record the result.
    """
    for file in (STATE, drift.STATE, recorded.STATE, recorded.KEY):
        try:
            file.read(folder)
        except StateError as exc:
            yield file.path, block(_UNREADABLE, exc.message, exc.fix)


def controller(release: str) -> str:
    """Return the command that replaces the installed Kubespray with the given release."""
    return f"ansible-playbook k8n.cluster.controller -e k8n_dir=. -e kubespray_version={selecting(release)}"


def judge(
    wanted: Wanted,
    record: Deployed | None,
    states: Mapping[str, Mapping[str, Any]],
    planned: Mapping[str, Sequence[str]],
) -> Iterator[tuple[str, Finding]]:
    """Yield (host or CLUSTER, finding) for each difference between the inventory (`wanted`) and the live cluster.

    `record` is the content of .k8n/deployed.json, and `states` maps each host to its kubeadm_state result. For
    `planned`, see check().
    """
    # Unreachable hosts have a registered result too; leave them out.
    answers = {host: state for host, state in states.items() if "control_plane" in state}
    runs = {host: found for host, state in answers.items() if (found := live.control_plane(state))}
    yield from (
        (host, finding) for host in runs for finding in _version(wanted, record, runs[host])
    )
    plugin = wanted.settings.get("kube_network_plugin")
    control_plane_hosts = wanted.groups.get(CONTROL_PLANE, ())
    if control_plane_hosts and not (
        record or runs or any(head in answers for head in control_plane_hosts)
    ):
        yield from ((CLUSTER, Unknown(check.id, _SILENT)) for check in CLUSTER_CHECKS)
        return
    sources = {host: live.settings_of(answers[host], plugin) for host in runs}
    moved = dict(_moved(wanted, runs, answers))
    # Compare containerd's settings only on the first control plane host, and etcd's only on the first etcd host. The
    # expected values come from those hosts' variables, and other hosts may override them.
    members = wanted.groups.get(ETCD) or control_plane_hosts
    for hosts, prefix in ((control_plane_hosts, "containerd_"), (members, "etcd_")) if runs else ():
        for host in hosts[:1]:
            own = {
                name: value for name, value in wanted.settings.items() if name.startswith(prefix)
            }
            sources[host] = {**sources.get(host, {}), **live.storage(answers.get(host), own)}
    if not runs and wanted.settled:
        yield from ((CLUSTER, finding) for finding in _old_peers(wanted, answers))
    if record:
        observed = {name for each in sources.values() for name in each}
        sources[f"{FILE}; not observed on a host"] = {
            name: value for name, value in record.settings.items() if name not in observed
        }
        moved |= _recorded(wanted, record)
    if not wanted.settings and sources:
        yield CLUSTER, Unknown(_SETTING, NO_SETTINGS)
    for finding in (
        *(moved[group] for group in moved if [*planned.get(group, ())] != [*wanted.groups[group]]),
        *_settings(wanted.settings, sources),
        *_kubespray(wanted, record, {found["version"] for found in runs.values()}),
    ):
        yield CLUSTER, finding


def _old_peers(wanted: Wanted, answers: Mapping[str, Mapping[str, Any]]) -> Iterator[Finding]:
    """Report unused etcd data with outdated peer addresses, left by a first deployment that failed at etcd."""
    members = wanted.groups.get(ETCD, ())
    peers = {
        host: hosts_of(urls or ())
        for host in members
        if fits(urls := answers.get(host, {}).get("unused_etcd_peers"), [str])
    }
    old = {
        each
        for found in peers.values()
        for each in found
        if address(each) and wanted.hosts.get(each) not in members
    }
    if old:
        new = sorted(each for each, host in wanted.hosts.items() if host in members)
        data = shlex.quote(f"{wanted.settings.get('etcd_data_dir') or '/var/lib/etcd'}/member")
        yield block(
            _MOVED,
            f"The etcd data on {some(peers)} has peers at {some(sorted(old))}, but the inventory has {some(new)}. "
            "etcd would keep the old addresses and never reach quorum.",
            "That data has no Kubernetes objects. Stop etcd and move it aside.",
            [
                on_host(f"systemctl stop etcd; mv -T --backup=numbered {data} {data}.old", host)
                for host in peers
            ],
        )


def _version(
    wanted: Wanted, record: Deployed | None, found: Mapping[str, Any]
) -> Iterator[Finding]:
    runs = found["version"]
    if runs and not wanted.kubernetes:
        yield Unknown(_VERSION, NO_SETTINGS)
    elif runs and runs != wanted.kubernetes:
        yield block(
            _VERSION,
            f"The control plane on this host runs Kubernetes {runs}, but this Kubespray installs "
            f"{wanted.kubernetes}. deploy runs Kubespray's cluster.yml, which does not upgrade a cluster: it would "
            "install kubelets that do not match the control plane.",
            f"To keep the cluster at {runs}, set kube_version: {runs}, or use the Kubespray that installed it.",
            # Suggest the plan playbook only if the cluster has a state file, which plan requires. Otherwise suggest
            # Kubespray's own upgrade playbook.
            [
                on_control_node(
                    PLAN if record else UPGRADE,
                    purpose="To upgrade the cluster, one minor release at a time",
                )
            ],
        )


def _recorded(wanted: Wanted, record: Deployed) -> Iterator[tuple[str, Finding]]:
    """Yield (group, finding) for each group whose hosts or host order differ from the state file.

    New hosts at the end of the control plane group are accepted, because Kubespray's cluster.yml can add them.
    """
    there = {member.name for member in record.hosts}
    inventory = {name for names in wanted.groups.values() for name in names}
    for group, members in ((CONTROL_PLANE, record.control_plane), (ETCD, record.etcd)):
        names, was = list(wanted.groups.get(group, ())), [member.name for member in members]
        kept = [name for name in was if name in inventory]
        new = names[len(kept) :]
        if not names or names == was:
            continue
        if group == ETCD or not kept or [*kept, *new] != names or there & set(new):
            yield group, _other(group, names, was, str(FILE))
        elif kept != was:
            yield group, _left([name for name in was if name not in kept], [*was, *new])


def _moved(
    wanted: Wanted, runs: Mapping[str, Mapping[str, Any]], asked: Collection[str]
) -> Iterator[tuple[str, Finding]]:
    """Yield (group, finding) if the control plane or etcd group differs from what the live hosts report.

    It is not a mismatch if only the first control plane host has an API server, as after an interrupted first
    deployment.
    """
    control_plane_hosts = list(wanted.groups.get(CONTROL_PLANE, ()))
    strange = [host for host in runs if host not in control_plane_hosts]
    if control_plane_hosts and (
        strange or (runs and control_plane_hosts[0] in asked and control_plane_hosts[0] not in runs)
    ):
        was = [*(host for host in control_plane_hosts if host in runs), *strange]
        yield (
            CONTROL_PLANE,
            _other(CONTROL_PLANE, control_plane_hosts, was, "the hosts that run an API server"),
        )
    names = list(wanted.groups.get(ETCD, ()))
    for host, found in runs.items():
        urls = [each for url in found["etcd"] for each in hosts_of([url])]
        was = [wanted.hosts.get(each) or word(each) for each in urls]
        # Compare only if the API server's etcd URLs identify the members. With kubeadm-managed etcd they point to
        # localhost, and do not.
        known = not _LOCAL & set(urls) and (wanted.settled or wanted.hosts.keys() >= set(urls))
        if names and was and was != names and known:
            yield ETCD, _other(ETCD, names, was, f"according to the API server on {host}")


def _kubespray(
    wanted: Wanted, record: Deployed | None, runs: Collection[str | None]
) -> Iterator[Finding]:
    """Report an installed Kubespray release that differs from the recorded one.

    Nothing is reported if the cluster was already upgraded: it runs the Kubernetes version that this Kubespray
    installs, and no longer the recorded one.
    """
    versions = record.versions if record else {}
    made, installed = versions.get("kubespray"), wanted.kubespray
    upgraded = set(runs) == {wanted.kubernetes} and versions.get("kubernetes") not in runs
    if made and installed and made != installed and not upgraded:
        yield block(
            _KUBESPRAY,
            f"Kubespray {installed} is installed, but the cluster was deployed with {made} ({FILE}). deploy runs "
            "Kubespray's cluster.yml, which does not upgrade a cluster.",
            f"Use Kubespray {made}, or upgrade to the next release.",
            [
                on_control_node(controller(made), purpose="To reinstall that release"),
                on_control_node(PLAN, purpose="To upgrade"),
            ],
        )


def _left(names: Sequence[str], order: Sequence[str]) -> Finding:
    return block(
        LEFT,
        f"{', '.join(names)}: part of the live cluster's control plane ({FILE}), but missing from the inventory. "
        "Kubespray's cluster.yml, which deploy runs, does not remove hosts from the cluster.",
        f"Restore the missing inventory entries, so that the group kube_control_plane is {', '.join(order)}, in this "
        "order.",
        [on_control_node(PLAN, purpose="To plan its removal instead")],
    )


def _other(group: str, names: Sequence[str], was: Sequence[str], where: str) -> Finding:
    return block(
        _MOVED,
        f"In the inventory the group {group} is {', '.join(names)}; the live cluster's {_GROUPS[group]} is "
        f"{', '.join(was)} ({where}). The order matters, especially the first host.",
        f"Change the inventory group {group} back to {', '.join(was)}, in this order. {_CHANGE[group]}",
        [on_control_node(PLAN, purpose="To plan the change")],
    )


def _settings(wanted: Settings, sources: Mapping[str, Settings]) -> Iterator[Finding]:
    for name, value in wanted.items():
        differs = {
            where: made[name] for where, made in sources.items() if made.get(name, value) != value
        }
        for where, made in list(differs.items())[:1]:
            shown, new = (
                str(each).lower() if isinstance(each, bool) else each for each in (made, value)
            )
            loses = _LOSES.get(name, "the change would be only partially applied")
            yield block(
                _SETTING,
                f"{name} is {new}, but the live cluster was deployed with {shown} ({where}). Kubespray cannot change "
                f"this setting on a live cluster: {loses}.",
                f"Set {name}: {shown}.",
            )

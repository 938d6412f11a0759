# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The preconditions of an upgrade."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    Problem,
    fix_of,
    on_control_node,
    on_control_plane,
    on_host,
)

from ..._checks.commands import journal, playbook
from ..._checks.deployed import view
from ..._checks.deployed.shape import DRAIN, fits
from ..._checks.settings.kept import UPGRADE as BY_HAND
from ..._checks.settings.kept import controller
from ..._inventory.deployed import FILE, Deployed
from ..._kubespray import versions
from ..._live.cluster import Cluster
from ..._live.nodes import Node
from ..._text.fixes import for_host
from ..._text.outside import word
from ..._text.words import some
from ..differences import members, renewals
from ..draining import drains
from ..messages import NO_NODES, VERIFY, Refusal
from ..options import DEAD
from .node_roll import NodeRoll

_PATH = on_control_node(
    "ansible-playbook k8n.cluster.upgrade_path", purpose="To list the releases in between"
)
_DELETE_V2 = (
    "(. /etc/etcd.env; curl --cacert $ETCDCTL_CACERT --cert $ETCDCTL_CERT --key $ETCDCTL_KEY -X DELETE "
    '"$ETCDCTL_ENDPOINTS/v2/keys/KEY?recursive=true")'
)


class Release(NamedTuple):
    """The versions that the installed Kubespray deploys.

    `etcd_from` lists the minimum etcd versions that it accepts for existing members. `problems` are the findings about
    the settings under this release.
    """

    kubespray: str
    kubernetes: str
    etcd: str
    etcd_from: Sequence[str]
    problems: Sequence[Problem]


def of_cluster(
    cluster: Cluster,
    lost: Mapping[str, Problem],
    record: Deployed,
    forecast: Mapping[str, Any],
    groups: Mapping[str, Sequence[str]],
    release: Release,
    roll: NodeRoll,
) -> Iterator[Refusal]:
    """Yield every reason to refuse the upgrade. The arguments are those of upgrade.make()."""
    made = record.versions.get("kubespray", "")
    yield from _unsupported_versions(made, kubernetes_version(cluster, record), release)
    if there := cluster.node_of:
        yield from _host_changes(cluster, record, groups, made)
        yield from _dead(cluster, lost, roll)
        yield from _unhealthy_hosts(cluster, lost, roll)
        yield from members.unhealthy(cluster, None)
        yield from _etcd_unreported(cluster)
        yield from _etcd_too_old(cluster, release, made)
        yield from _v2_store(cluster, release)
        yield from _blocked_drains(
            {host: there[host] for host in roll.pending(there)}, forecast, roll
        )
    else:
        yield NO_NODES
    yield from renewals.blocking(cluster, ())


def kubernetes_version(cluster: Cluster, record: Deployed) -> str:
    """Return the oldest API server version, from which an upgrade starts."""
    found = {version.removeprefix("v") for version in cluster.api_versions.values()}
    return min(found, key=versions.order, default=record.versions.get("kubernetes", ""))


def _unsupported_versions(made: str, runs: str, release: Release) -> Iterator[Refusal]:
    """Refuse a downgrade, or an upgrade that skips a minor release."""
    if not made:
        yield (
            f"{FILE} does not record which Kubespray release deployed this cluster.",
            Fix("Install the release that deployed it.", [playbook("adopt", purpose="Then")]),
        )
        return
    now = release.kubespray
    if versions.order(now) < versions.order(made):
        yield (
            f"Kubespray {now} is installed, but the cluster was deployed with {made}: downgrades are not supported.",
            Fix(f"Use Kubespray {made}.", [on_control_node(controller(made))]),
        )
    elif _skips(made, now):
        yield (
            f"Kubespray {now} is installed, but the cluster was deployed with {made}: an upgrade cannot skip a minor "
            "release.",
            Fix("Upgrade one minor release at a time.", [_PATH]),
        )
    if versions.order(release.kubernetes) < versions.order(runs):
        yield (
            f"The cluster runs Kubernetes {runs}, and {release.kubernetes} would be installed: downgrades are not "
            "supported.",
            f"Set kube_version: {runs}, or remove the variable.",
        )
    elif _skips(runs, release.kubernetes):
        yield (
            f"The cluster runs Kubernetes {runs}, and {release.kubernetes} would be installed: kubeadm cannot skip a "
            "minor release.",
            Fix(
                "Upgrade one minor release at a time: pass -e kube_version=VERSION to plan and apply.",
                [_PATH],
            ),
        )


def _skips(was: str, now: str) -> bool:
    before, after = versions.minor(was), versions.minor(now)
    if len(before) < 2 or len(after) < 2:
        return False
    return before[0] != after[0] or after[1] > before[1] + 1


def _host_changes(
    cluster: Cluster, record: Deployed, groups: Mapping[str, Sequence[str]], made: str
) -> Iterator[Refusal]:
    """Refuse to add or remove hosts during an upgrade: that requires all hosts to be on the same release."""
    there = cluster.node_of
    known = {member.name for member in record.hosts} or {*cluster.hosts}
    names = {node.name for node in there.values()}
    joins = [host for host in cluster.kubelets if host not in there or host not in known]
    # Take departing control plane and etcd hosts from deployed.json, but workers from the live nodes: a worker that is
    # no longer a node has already left.
    holders = {member.name for member in (*record.control_plane, *record.etcd)}
    leaves = [name for name in holders if name not in cluster.hosts]
    leaves += [
        node.name
        for node in cluster.nodes or ()
        if node.name not in names and node.name not in leaves
    ]
    what = [
        *([f"{some(joins)} would join the cluster"] if joins else []),
        *([f"{some(sorted(leaves))} would leave it"] if leaves else []),
    ]
    if not what and members.change(cluster, record, groups):
        what = ["The etcd members would change"]
    if what:
        yield (
            f"{' and '.join(what)}: this cannot be combined with an upgrade.",
            Fix(
                "Restore the previous hosts in the inventory, and change them after the upgrade. To change them "
                f"first, go back to Kubespray {made}.",
                [
                    on_control_node(controller(made), purpose="To go back"),
                    *(
                        on_control_plane(
                            f"kubectl delete node {word(name)}",
                            purpose=f"If {word(name)} is a permanently lost worker, delete its node instead. To do so",
                        )
                        for name in sorted(set(leaves) - holders)
                    ),
                ],
            ),
        )


def _unhealthy_hosts(
    cluster: Cluster, lost: Mapping[str, Problem], roll: NodeRoll
) -> Iterator[Refusal]:
    """Refuse hosts that are unreachable, not Ready or cordoned. Kubespray does not drain a cordoned node."""
    for host, node in cluster.node_of.items():
        if host in lost or host in roll.active or host in roll.dead:
            continue
        if node.ready != "True":
            yield (
                f"{host} is not Ready.",
                Fix(
                    VERIFY,
                    [on_control_node(BY_HAND, purpose="If an interrupted upgrade is the cause")],
                ),
            )
        elif node.cordoned and host not in roll.kept:
            since = f" since {node.cordoned_since}" if node.cordoned_since else ""
            yield (
                f"{host} is cordoned{since}, manually or by an interrupted upgrade. Kubespray would not uncordon it.",
                Fix(
                    "Uncordon the node.",
                    [view.on_admin(cluster, f"kubectl uncordon {word(node.name)}")],
                ),
            )
    for host, problem in lost.items():
        if host not in roll.dead:
            yield f"{host}: {problem['message']}", for_host(fix_of(problem), host)


def _dead(cluster: Cluster, lost: Mapping[str, Problem], roll: NodeRoll) -> Iterator[Refusal]:
    workers = {*roll.workers} - {*cluster.etcd}
    down = [
        host for host, node in cluster.node_of.items() if host in workers and node.ready != "True"
    ]
    if alive := [host for host in roll.dead if host not in down]:
        yield (
            f"{DEAD} names {some(alive)}; expected workers that are not Ready and do not run etcd.",
            f"Remove each from {DEAD}. A node stays Ready for a minute after it goes down.",
        )
    elif new := [host for host in down if host in lost and host not in roll.dead]:
        command = playbook(
            "plan",
            "-e",
            f"{DEAD}={','.join([*roll.dead, *new])}",
            purpose="To upgrade the others first",
        )
        yield (
            f"The upgrade cannot reach {some(new)}.",
            Fix("Start or reinstall each host.", [command]),
        )


def _etcd_unreported(cluster: Cluster) -> Iterator[Refusal]:
    """Refuse if a live etcd member did not report its version or v2 keys, which the plan needs.

    That can happen if a busy member responds to its peers, but not to the probe on its own host.
    """
    etcd, runs = cluster.etcd_state, cluster.etcd_state.versions
    answering = [host for host, member in etcd.member_of.items() if member in etcd.answering]
    untold = {
        "its version": [host for host in answering if host not in runs],
        "the keys of its v2 store": [
            host
            for host, version in runs.items()
            if versions.minor(version) < (3, 6) and cluster.etcd_reports[host].v2_keys is None
        ],
    }
    for what, hosts in untold.items():
        if hosts:
            yield (
                f"etcd on {some(hosts)} did not report {what}, so the upgrade cannot be validated.",
                Fix(
                    "etcd may have been busy: plan again. If this persists, check the etcd log.",
                    [journal("etcd", host) for host in hosts],
                ),
            )


def _etcd_too_old(cluster: Cluster, release: Release, made: str) -> Iterator[Refusal]:
    """Refuse members that are too old for the target etcd. Kubespray would fail on them only in mid-run."""
    old: dict[str, list[str]] = {}
    for host, version in cluster.etcd_state.versions.items():
        was = versions.minor(version)
        least = next((each for each in release.etcd_from if versions.minor(each) == was), "")
        if was < versions.minor(release.etcd) and versions.order(version) < versions.order(least):
            old.setdefault(least, []).append(f"{host} ({version})")
    for least, hosts in old.items():
        yield (
            f"etcd must be {least} or newer before the upgrade to {release.etcd}, and is older on {some(hosts)}.",
            Fix(
                f"Set etcd_version: {least}, go back to Kubespray {made}, and upgrade etcd with it.",
                [
                    on_control_node(controller(made)),
                    on_control_node(BY_HAND, purpose="If that succeeds"),
                ],
            ),
        )


def _v2_store(cluster: Cluster, release: Release) -> Iterator[Refusal]:
    """Refuse etcd 3.6 or later while the v2 store has keys. Kubespray clears the v2 API's log, but not its keys."""
    for host in cluster.etcd if versions.minor(release.etcd) >= (3, 6) else ():
        report = cluster.etcd_reports.get(host)
        if report and (keys := report.v2_keys):
            yield (
                f"etcd {release.etcd} does not start with keys in the v2 store: {some(map(word, keys))}. Kubernetes "
                "does not use them.",
                Fix(
                    "Back up the keys that you need, then delete them.",
                    [on_host(_DELETE_V2.replace("/KEY", f"/{word(key)}"), host) for key in keys],
                ),
            )
            return


def _blocked_drains(
    there: Mapping[str, Node], forecast: Mapping[str, Any], roll: NodeRoll
) -> Iterator[Refusal]:
    """Refuse nodes whose drain would fail or cannot be predicted.

    Budgets are ignored while an earlier attempt has nodes cordoned, because a budget may be waiting for those nodes.
    """
    unknown = []
    for host, node in there.items():
        drain = forecast.get(node.name)
        if not isinstance(drain, Mapping) or not fits(drain, DRAIN):
            unknown.append(host)
        elif not roll.cordons and host not in roll.kept and (obstacle := drains.obstacle(drain)):
            why, fix = obstacle
            yield f"{host} cannot be drained: {why} The drain would time out.", fix
    if unknown:
        yield f"Cannot predict the effects of draining {some(unknown)}.", VERIFY

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""An upgrade to the Kubespray that is installed: what keeps this cluster from it, and what it interrupts.

Nothing here contacts a host or changes anything.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem

from .._checks.deployed import view
from .._checks.deployed.etcd_view import in_pods, standing
from .._checks.deployed.etcd_view import view as etcd_view
from .._checks.deployed.model import ADOPT, Cluster
from .._checks.deployed.shape import DRAIN, fits
from .._checks.settings.kept import BY_UPGRADE, LEFT, controller
from .._checks.settings.kept import UPGRADE as BY_HAND
from .._inventory.deployed import FILE, Deployed
from .._inventory.quorum import losses
from .._kubespray import versions
from .._text.outside import word
from .._text.words import some
from . import changes, interrupts, members, renewals
from .model import MORE_PODS, NO_NODES, UPGRADE, UPGRADE_ETCD, VERIFY, Plan, Refusal, Step

_PATH = "ansible-playbook k8n.cluster.upgrade_path"
# By default each run makes etcd's certificates again, and restarts its members for that.
_VARIABLES = {"force_etcd_cert_refresh": False}
# Without etcd the controller manager ends, and its next one leads half a minute after etcd is back. Kubespray drains
# at once: nobody would take the evicted pods out of their Services.
_PAUSE = {"upgrade_node_pause_seconds": 60}


class Release(NamedTuple):
    """The versions that the installed Kubespray brings.

    etcd_from are versions of etcd below which it refuses a member; problems are what it finds wrong with the settings.
    """

    kubespray: str
    kubernetes: str
    etcd: str
    etcd_from: Sequence[str]
    problems: Sequence[Problem]


def make(
    cluster: Cluster,
    lost: Mapping[str, Problem],
    record: Deployed,
    differences: Iterable[Problem],
    forecast: Mapping[str, Any],
    groups: Mapping[str, Sequence[str]],
    made_from: str,
    changed: changes.Changes,
    release: Release,
) -> Plan:
    """As plan.make(), for a cluster that was deployed with another Kubespray or Kubernetes.

    forecast is what drain_forecast said of every node.
    """
    refused = [
        (each["message"], each["fix"])
        for each in (*differences, *(one for one in release.problems if one["severity"] == "block"))
        # Hosts that leave are said below.
        if each["id"] not in (*BY_UPGRADE, LEFT)
    ]
    there = view.nodes_of(cluster)
    made = record.versions.get("kubespray", "")
    runs = _runs(cluster) or record.versions.get("kubernetes", "")
    refused += _too_far(made, runs, release)
    if not there:
        refused.append(NO_NODES)
    else:
        refused += [
            *_moves(cluster, record, groups, made),
            *_unwell(cluster, lost),
            *members.unwell(cluster, None),
            *_etcd_too_old(cluster, release, made),
            *_undrained(there, forecast),
        ]
    refused += renewals.ended(cluster, ())
    steps: tuple[Step, ...] = ()
    if not refused:
        drains = {host: forecast[node["name"]] for host, node in there.items()}
        versions_of = {
            "Kubespray": (made, release.kubespray),
            "Kubernetes": (runs, release.kubernetes),
            "etcd": (min(_etcd(cluster).values(), key=versions.order, default=""), release.etcd),
        }
        steps = tuple(_members_first(cluster, release.etcd))
        if steps:
            versions_of["etcd"] = (release.etcd, release.etcd)
        effects = [*interrupts.of_upgrade(cluster, versions_of, drains)]
        if changed.reached:
            effects.append(changes.come_too(changed.reached))
        effects += (each["message"] for each in release.problems)
        loses = tuple(pod for drain in drains.values() for pod in drain["lost"])
        # kubeadm sends each kube-proxy to the first control plane host, and Kubespray undoes that only on workers.
        only_heads = len(there) == len(cluster.control_plane) > 1
        if only_heads:
            effects.append(
                "In the end each kube-proxy restarts, to ask its own host and not the first one."
            )
        variables: dict[str, object] = {**_VARIABLES}
        if not in_pods(cluster) and not losses(len(cluster.etcd)):
            variables |= _PAUSE
            effects.append("Each drain waits a minute: the controller manager restarts with etcd.")
        steps += (
            Step(UPGRADE, (), "upgrade_cluster", variables, {}, tuple(effects), only_heads, loses),
        )
        refused += changed.refused
    return Plan(steps, tuple(refused), standing(etcd_view(cluster)), made_from)


def _members_first(cluster: Cluster, wanted: str) -> Iterator[Step]:
    """For another minor release of etcd Kubespray stops all members at once: so it gets one at a time."""
    runs = _etcd(cluster)
    old = tuple(host for host in runs if versions.minor(runs[host]) < versions.minor(wanted))
    if old and losses(len(runs)) and not in_pods(cluster):
        effects = (
            f"etcd {runs[old[0]]} to {wanted}. That cannot be undone: the way back is a snapshot, taken first.",
            "Each member restarts without etcd's old API. Then each gets a run of its own, by --limit: the others keep "
            "the majority, and the API goes on.",
        )
        yield Step(
            UPGRADE_ETCD, old, "upgrade_cluster", {**_VARIABLES, "download_container": False}, {}, effects,
            tags="download,etcd,facts", verifies=False,
        )  # fmt: skip


def _runs(cluster: Cluster) -> str:
    """The oldest Kubernetes of an API server, which is what an upgrade starts from."""
    parts = (cluster.part(host, "kubernetes") or {} for host in cluster.control_plane)
    found = {part["version"].removeprefix("v") for part in parts if part.get("version")}
    return min(found, key=versions.order, default="")


def _too_far(made: str, runs: str, release: Release) -> Iterator[Refusal]:
    """Neither back, nor over a minor release."""
    if not made:
        yield (
            f"{FILE} does not say which Kubespray made this cluster.",
            f"Install that one, and run {ADOPT}.",
        )
        return
    now = release.kubespray
    if versions.order(now) < versions.order(made):
        yield (
            f"Kubespray {now} is installed, and the cluster was made with {made}: there is no way back.",
            f"Use Kubespray {made}: {controller(made)}.",
        )
    elif _skips(made, now):
        yield (
            f"Kubespray {now} is installed, and the cluster was made with {made}: a minor release in between cannot be "
            "left out.",
            f"{_PATH} says which release comes next.",
        )
    if versions.order(release.kubernetes) < versions.order(runs):
        yield (
            f"The cluster runs Kubernetes {runs}, and {release.kubernetes} would be installed: there is no way back.",
            f"Set kube_version: {runs}, or take it out.",
        )
    elif _skips(runs, release.kubernetes):
        yield (
            f"The cluster runs Kubernetes {runs}, and {release.kubernetes} would be installed: kubeadm leaves out no "
            "minor release.",
            f"{_PATH} says which lie between. Give each of them to plan and to apply: -e kube_version=VERSION.",
        )


def _skips(was: str, now: str) -> bool:
    before, after = versions.minor(was), versions.minor(now)
    if len(before) < 2 or len(after) < 2:
        return False
    return before[0] != after[0] or after[1] > before[1] + 1


def _moves(
    cluster: Cluster, record: Deployed, groups: Mapping[str, Sequence[str]], made: str
) -> Iterator[Refusal]:
    """Hosts that come or go, for which one release has to be that of all others."""
    there = view.nodes_of(cluster)
    known = {member.name for member in record.hosts} or {*cluster.hosts}
    names = {node["name"] for node in there.values()}
    joins = [host for host in cluster.kubelets if host not in there or host not in known]
    leaves = [name for name in known if name not in cluster.hosts]
    leaves += [
        node["name"]
        for node in view.first(cluster, "nodes")
        if node["name"] not in names and node["name"] not in leaves
    ]
    what = [
        *([f"{some(joins)} would join the cluster"] if joins else []),
        *([f"{some(sorted(leaves))} would leave it"] if leaves else []),
    ]
    if not what and members.change(cluster, record, groups):
        what = ["The members of etcd would change"]
    if what:
        yield (
            f"{' and '.join(what)}: not together with an upgrade.",
            "Write the hosts back as they were, and change them after it. To change them first, go back to Kubespray "
            f"{made}: {controller(made)}.",
        )


def _unwell(cluster: Cluster, lost: Mapping[str, Problem]) -> Iterator[Refusal]:
    """After a run that has failed apply opens what was cordoned in it, so that no node may be cordoned before."""
    for host, node in view.nodes_of(cluster).items():
        if host in lost:
            continue
        if node["ready"] != "True":
            yield (
                f"{host} is not Ready.",
                f"{VERIFY}. If an interrupted upgrade has left it so, go on with that by hand: {BY_HAND}.",
            )
        elif node["cordoned"]:
            since = f" since {node['cordoned_since']}" if node["cordoned_since"] else ""
            yield (
                f"{host} is cordoned{since}, by somebody or by a killed upgrade. Kubespray would leave it so.",
                f"{view.capital(view.on_admin(cluster, 'kubectl uncordon ' + word(node['name'])))}.",
            )
    for host, problem in lost.items():
        yield f"{host}: {problem['message']}", problem["fix"]


def _etcd(cluster: Cluster) -> dict[str, str]:
    """The version that runs on each host."""
    status = etcd_view(cluster).status
    return {host: str(each["version"]) for host, each in status.items() if each.get("version")}


def _etcd_too_old(cluster: Cluster, release: Release, made: str) -> Iterator[Refusal]:
    """Kubespray says so itself, in the middle of the run."""
    old: dict[str, list[str]] = {}
    for host, version in _etcd(cluster).items():
        was = versions.minor(version)
        least = next((each for each in release.etcd_from if versions.minor(each) == was), "")
        if was < versions.minor(release.etcd) and versions.order(version) < versions.order(least):
            old.setdefault(least, []).append(f"{host} ({version})")
    for least, hosts in old.items():
        yield (
            f"etcd must be {least} or newer before it becomes {release.etcd}, and is older on {some(hosts)}.",
            f"Go back to Kubespray {made} ({controller(made)}), set etcd_version: {least}, and run {BY_HAND}.",
        )


def _undrained(
    there: Mapping[str, Mapping[str, Any]], forecast: Mapping[str, Any]
) -> Iterator[Refusal]:
    unknown = []
    for host, node in there.items():
        drain = forecast.get(node["name"])
        if not isinstance(drain, Mapping) or not fits(drain, DRAIN):
            unknown.append(host)
        elif drain["forbidden"]:
            yield (
                f"{host} cannot be drained: PodDisruptionBudgets let none of its pods go: {some(drain['forbidden'])}. "
                "Kubespray would wait, and fail.",
                MORE_PODS,
            )
    if unknown:
        yield f"What a drain of {some(unknown)} would do is not known.", f"{VERIFY}."

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run all checks of a deployed cluster, for each inventory host and for the cluster as a whole."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem

from .. import isolation
from ..model import Finding, Judged, by_place
from . import (
    addons,
    api_address,
    boot,
    causes,
    certificates,
    clock,
    components,
    control_plane,
    dns,
    etcd,
    hardening,
    kubelet,
    loaded,
    nodes,
    objects,
    pods,
    readable,
    registries,
    rules,
    sysctl,
)
from .model import CLUSTER, Cluster


def judge(
    cluster: Cluster,
    lost: Mapping[str, Problem],
    workload: Mapping[str, Judged] | None = None,
    levels_at: causes.LevelsAt = lambda _place: {},
    missing: Collection[str] | None = None,
) -> tuple[dict[str, Judged], Judged]:
    """Return the check results of each host, and those of the cluster.

    `lost` maps each host that could not be probed to the problem to report. `workload` holds the results of the
    workload test. `missing` names the deleted API objects, and is None if none are recorded.
    """
    hosts = {host: Judged() for host in cluster.hosts}
    places = {**hosts, CLUSTER: Judged()}
    for host, problem in lost.items():
        hosts[host].problems.append(problem)
    # Each row: (a check module, its evaluation function, the hosts that its HOST_CHECKS apply to, the key of the
    # cluster_probe result that it reads).
    for each, evaluate, about, part in (
        (etcd, etcd.judge, cluster.etcd, "etcd"),
        (control_plane, control_plane.judge, cluster.control_plane, "kubernetes"),
        (components, components.evaluate, cluster.control_plane, "control_plane"),
        (api_address, api_address.evaluate, (), None),
        (hardening, hardening.evaluate, cluster.kubelets, None),
        (readable, readable.evaluate, (), None),
        (kubelet, kubelet.judge, cluster.kubelets, "kubelet"),
        (nodes, nodes.judge, cluster.kubelets, None),
        (pods, pods.judge, cluster.kubelets, None),
        (addons, addons.evaluate, cluster.kubelets, None),
        (rules, rules.judge, (), None),
        (dns, dns.judge, cluster.kubelets, "dns"),
        (registries, registries.judge, cluster.kubelets, "registries"),
        (certificates, certificates.judge, cluster.hosts, "certificates"),
        (sysctl, sysctl.judge, cluster.hosts, "sysctl"),
        (boot, boot.evaluate, cluster.hosts, "not_enabled"),
        (loaded, loaded.evaluate, cluster.hosts, "not_loaded"),
        (clock, clock.judge, cluster.hosts, None),
    ):
        checks = {**dict.fromkeys(about, each.HOST_CHECKS), CLUSTER: each.CLUSTER_CHECKS}
        said = by_place(isolation.isolated_by_place(checks, evaluate, cluster))
        for host in about:
            said[host] = _failure(cluster, host, part, each.HOST_CHECKS) or said.get(host, [])
        for place, own in checks.items():
            places[place].add(own, said.get(place, ()))
    # The host_drift action evaluates the probe's "settings" data, but silently skips hosts that lack it. So report here
    # if collecting that data failed.
    for host, judged in hosts.items():
        judged.add((), _failure(cluster, host, "settings", "host_changed"))
    for place, judged in (workload or {}).items():
        places[place].join(judged)
    places[CLUSTER].add(objects.CHECKS, [*objects.evaluate(cluster, missing, places.values())])
    causes.explain(places, levels_at)
    return hosts, places[CLUSTER]


def _failure(
    cluster: Cluster, host: str, part: str | None, checks: isolation.Checks
) -> list[Finding]:
    """If collecting the probe data `part` crashed or timed out on the host, return findings that say so for `checks`.

    Otherwise return an empty list.
    """
    for failure in cluster.part(host, "failures") or ():
        if failure["part"] == part:
            return isolation.not_collected(checks, failure["reason"])
    return []

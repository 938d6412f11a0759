# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check for admission webhooks, PodDisruptionBudgets and NetworkPolicies that block requests, drains or DNS."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn

from ..._text.outside import word
from ..isolation import isolated
from ..model import Finding, Unknown
from . import view
from .model import CLUSTER, Cluster, deployed, listed

HOST_CHECKS = ()
CLUSTER_CHECKS = (
    deployed("webhook_silent", "every required admission webhook responds", "block"),
    deployed(
        "disruption_never_allowed",
        "no PodDisruptionBudget permanently blocks a node drain",
        "warn",
    ),
    deployed("dns_policy_refuses", "no NetworkPolicy blocks queries to CoreDNS", "block"),
)
CHECKS = CLUSTER_CHECKS

_WEBHOOK, _BUDGET, _POLICY = (check.id for check in CLUSTER_CHECKS)


def judge(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    """Yield (CLUSTER, finding) for each webhook, PodDisruptionBudget or NetworkPolicy that blocks the cluster."""
    for check, what, said in (
        (_WEBHOOK, "webhooks", _webhooks),
        (_BUDGET, "budgets", _budgets),
        (_POLICY, "dns_policies", _policies),
    ):
        found = cluster.from_api(what)
        if found is None:
            yield CLUSTER, Unknown(check, "could not list the resources that this check needs.")
        else:
            yield from ((CLUSTER, finding) for finding in isolated(check, said, cluster, found))


def _webhooks(cluster: Cluster, found: Mapping[str, Any]) -> Iterator[Finding]:
    by_configuration: dict[tuple[str, str], list[Mapping[str, Any]]] = {}
    for each in found["found"]:
        by_configuration.setdefault((each["kind"], each["configuration"]), []).append(each)
    for (kind, configuration), webhooks in by_configuration.items():
        one = kind.removesuffix("s")
        rules = dict.fromkeys(rule for each in webhooks for rule in each["rules"])
        delete = f"kubectl delete {word(one)} {word(configuration)}"
        yield block(
            _WEBHOOK,
            f"The {one} {configuration} must approve every {listed(rules, 3)}, but {webhooks[0]['target']} is not "
            f"responding: {webhooks[0]['error']}. The API server rejects all such requests.",
            "Restore the service behind the webhook if you can. If you delete the webhook configuration, these "
            "requests bypass the webhook.",
            [view.on_admin(cluster, delete, "Otherwise")],
        )


def _budgets(cluster: Cluster, found: Mapping[str, Any]) -> Iterator[Finding]:
    if not found["found"]:
        return
    each = [
        f"{budget['namespace']}/{budget['name']} ({budget['needed']} of {budget['pods']} pods must stay available)"
        for budget in found["found"]
    ]
    more = f" There are {found['more']} more." if found["more"] else ""
    budget = found["found"][0]
    patch = (
        f"kubectl -n {word(budget['namespace'])} patch poddisruptionbudget {word(budget['name'])} --type "
        f'merge -p "spec: {{minAvailable: null, maxUnavailable: 1}}"'
    )
    yield warn(
        _BUDGET,
        f"A PodDisruptionBudget allows no evictions, even when all its pods are healthy: {listed(each)}.{more} This "
        "blocks node drains and upgrades.",
        "Add replicas to the workload, or allow one disruption with the command below.",
        [view.on_admin(cluster, patch)],
    )


def _policies(cluster: Cluster, found: list[str]) -> Iterator[Finding]:
    if not found:
        return
    delete = f"kubectl -n kube-system delete networkpolicy {' '.join(map(word, found))}"
    yield block(
        _POLICY,
        "NetworkPolicies in kube-system select CoreDNS, and none of them allows ingress on UDP port 53: "
        f"{listed(found)}. If the CNI plugin enforces them, pods cannot resolve names.",
        "If you need these policies, allow UDP and TCP port 53 in one of them.",
        [view.on_admin(cluster, delete, "Otherwise")],
    )

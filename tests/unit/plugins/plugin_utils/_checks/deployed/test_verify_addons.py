# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""verify judges the add-ons, lasting errors of Ready pods, and mirror pods."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import workloads
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import addons, etcd, pods
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.prediction.conditions import (
    defaults,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._live import addons as table
from ansible_collections.k8n.cluster.tests.unit import kubespray_defaults, real_kubespray


def messages(found):
    return [each["message"] for _place, each in found if isinstance(each, dict)]


def test_healthy_cluster_passes(cluster):
    assert [*addons.evaluate(cluster)] == []


def test_lasting_error_is_quoted_without_its_secret(cluster):
    line = "namespaces is forbidden at https://me:hunter22@proxy"
    cluster.found["n2"]["log_errors"] = [{"pod": "calico-kube-controllers-1", "line": line}]
    assert messages(addons.evaluate(cluster)) == [
        "The pod calico-kube-controllers-1 has kept logging this for minutes: namespaces is forbidden at "
        "https://HIDDEN@proxy"
    ]


def test_static_pod_without_a_mirror_pod_is_named(cluster):
    cluster.found["n2"]["static_pods"] = ["nginx-proxy-n2", "listed-n2"]
    cluster.found["n1"]["kubernetes"]["pods"]["mirrors"] = ["listed-n2"]
    (message,) = messages(addons.evaluate(cluster))
    assert message.endswith(": nginx-proxy-n2.")


def test_enabled_add_on_must_exist_in_its_namespace_and_create_its_pods(cluster):
    cluster.hosts["n1"].variables.update(
        argocd_enabled=True, argocd_namespace="cd", metallb_enabled="false"
    )
    assert table.namespaces(cluster.hosts["n1"].variables.get) == ["cd"]
    assert messages(addons.evaluate(cluster)) == [
        "These add-ons are enabled, but not installed: argocd_enabled."
    ]
    deployment = {"metadata": {"name": "argocd-server", "namespace": "cd"}, "spec": {}}
    cluster.found["n1"]["kubernetes"]["workloads"] = [workloads.summary(deployment)]
    assert [*addons.evaluate(cluster)] == []
    failure = {"type": "ReplicaFailure", "status": "True", "message": "no service account"}
    cluster.found["n1"]["kubernetes"]["workloads"] = [
        workloads.summary({**deployment, "status": {"conditions": [failure]}})
    ]
    assert messages(addons.evaluate(cluster)) == [
        "The Deployment argocd-server in cd cannot create its pods: no service account"
    ]


def test_pod_of_an_add_on_is_reported_with_its_namespace(cluster):
    pod = {
        "name": "redis",
        "node": "n2",
        "state": "ImageInspectError",
        "why": "short name",
        "image": "",
    }
    cluster.found["n1"]["kubernetes"]["pods"]["not_well"] = [{**pod, "namespace": "argocd"}]
    ((_host, found),) = pods.judge(cluster)
    assert (
        found["message"]
        == "Pods in argocd are unhealthy: redis (ImageInspectError). redis: short name."
    )
    assert "kubectl -n argocd describe pod redis" in str(found["commands"])


@pytest.mark.parametrize("has_just_started", [False, True])
def test_member_that_was_starting_when_its_peer_asked_is_no_fault(cluster, has_just_started):
    cluster.found["n1"]["etcd"]["health"][1]["error"] = "context deadline exceeded"
    cluster.found["n2"]["etcd"]["has_just_started"] = has_just_started
    assert len(messages(etcd.judge(cluster))) == (not has_just_started)


@real_kubespray.needs_kubespray
@pytest.mark.parametrize("addon", table.OPTIONAL, ids=lambda each: each.switch)
def test_table_has_kubesprays_defaults(addon):
    known = defaults(kubespray_defaults.roles().index)
    assert known[addon.switch] is False
    assert known.get(addon.namespace_variable, table.SYSTEM) == addon.default_namespace

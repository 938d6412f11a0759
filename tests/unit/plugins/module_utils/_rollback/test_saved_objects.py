# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Saving and restoring API objects, against a mock of kubectl. tests/e2e/stages/rollback.py uses a real cluster."""

from __future__ import annotations

import copy

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._rollback import objects, pacing
from ansible_collections.k8n.cluster.plugins.module_utils._rollback.store import Store
from mock_kubectl import APPLY, Api

WANTED = {
    "namespaces": ["metallb-system"], "names": ["coredns", "flannel", "metallb-system", "config"],
    "releases": ["cilium"], "node_keys": ["pool", "gpu:NoSchedule"],
}  # fmt: skip
LAST_APPLIED = {"annotations": {"kubectl.kubernetes.io/last-applied-configuration": "{}"}}
OLD, NEW = {"value": "old"}, {"value": "new"}


def workload(image, **spec):
    return {"template": {"metadata": {}, "spec": {"image": image}}, **spec}


@pytest.fixture
def api(monkeypatch, tmp_path):
    found = Api(monkeypatch, tmp_path / "kubernetes")
    found.write("ConfigMap", "coredns", metadata=LAST_APPLIED, data=OLD)
    return found


@pytest.fixture
def store(tmp_path):
    return Store("1", tmp_path / "copies")


def restore(api, store):
    found = objects.restore(api.host, store, [])
    return [[each.rpartition("/")[2] for each in found[key]] for key in ("objects", "kept")]


def test_changed_deleted_and_new_objects_of_kubespray_are_restored(api, store):
    api.write("ConfigMap", "kubeadm-config", "kubeadm", data=OLD)
    objects.save(api.host, store, WANTED)
    api.write("ConfigMap", "coredns", metadata={"annotations": {}}, data=NEW)
    del api.objects["ConfigMap", "kubeadm-config"]
    api.write("BGPPeer", "router", "calicoctl", spec=NEW)
    assert restore(api, store) == [["router", "coredns", "kubeadm-config"], []]
    assert {name: each["data"] for (_kind, name), each in api.objects.items()} == {
        "coredns": OLD, "kubeadm-config": OLD,
    }  # fmt: skip
    path, sent = api.writes[0]
    assert path == f"/api/v1/namespaces/kube-system/configmaps/coredns?fieldManager={APPLY}"
    assert sent["metadata"]["annotations"] == LAST_APPLIED["annotations"]
    assert store.read("replaced-objects.json")["ConfigMap/kube-system/coredns"]["data"] == NEW


@pytest.mark.parametrize(
    ("name", "managers", "is_named"),
    [
        ("coredns", ["kubectl-edit"], False),
        ("coredns", ["argocd-controller"], False),
        ("coredns", [APPLY, "kubectl-edit"], True),
        ("users-own", [APPLY], True),
        ("users-own", ["helm"], False),
    ],
)
def test_what_somebody_else_may_have_written_last_is_kept(api, store, name, managers, is_named):
    objects.save(api.host, store, WANTED)
    for manager in managers:
        api.write("ConfigMap", name, manager, data=NEW)
    assert restore(api, store) == [[], [name] * is_named]
    assert api.objects["ConfigMap", name]["data"] == NEW


def test_object_is_recognized_by_a_manifest_on_the_host(api, store, tmp_path):
    objects.save(api.host, store, WANTED)
    (tmp_path / "kubernetes/role.yml").write_text("metadata:\n  name: 'from:a-variable'\n")
    api.write("ClusterRole", "from:a-variable", rules=[])
    assert restore(api, store) == [["from:a-variable"], []]


def test_helm_release_is_its_objects_and_secrets_and_other_releases_stay(api, store):
    def release(name, revision, data):
        owned = {"annotations": {"meta.helm.sh/release-name": name}}
        api.write("ConfigMap", f"{name}-config", "helm", owned, data=data)
        for number in range(1, revision + 1):
            labels = {"owner": "helm", "name": name, "status": str(number == revision)}
            api.write("Secret", f"{name}.v{number}", "Helm", {"labels": labels})

    for name in ("cilium", "shop"):
        release(name, 1, OLD)
    objects.save(api.host, store, WANTED)
    for name in ("cilium", "shop"):
        release(name, 2, NEW)
    assert restore(api, store) == [["cilium-config", "cilium.v1", "cilium.v2"], []]
    assert [name for kind, name in api.objects if kind == "Secret"] == [
        "cilium.v1",
        "shop.v1",
        "shop.v2",
    ]
    assert api.objects["Secret", "cilium.v1"]["metadata"]["labels"]["status"] == "True"


def test_users_secret_is_never_copied(api, store):
    api.write("Secret", "password", data={"value": "hunter22"})
    objects.save(api.host, store, WANTED)
    assert "hunter22" not in (store.directory / "objects.json").read_text()


def test_new_namespace_is_emptied_and_kept(api, store):
    objects.save(api.host, store, WANTED)
    api.write("Namespace", "metallb-system")
    api.write("ConfigMap", "config", metadata={"namespace": "metallb-system"})
    assert restore(api, store) == [["config"], ["metallb-system"]]


def test_kind_that_cannot_be_listed_is_named_and_the_others_are_restored(api, store):
    api.write("Secret", "config", data=OLD)
    objects.save(api.host, store, WANTED)
    api.write("ConfigMap", "coredns", data=NEW)
    api.broken.add("Secret")
    found = objects.restore(api.host, store, [])
    assert found == {"objects": ["ConfigMap/kube-system/coredns"], "kept": ["Secret/kube-system/*"]}


def test_autoscalers_count_is_no_change_and_survives_a_restore(api, store):
    api.write("Deployment", "coredns", spec=workload("old", replicas=2))
    objects.save(api.host, store, WANTED)
    api.write(
        "Deployment", "coredns", "scaler", subresource="scale", spec=workload("old", replicas=9)
    )
    assert restore(api, store) == [[], []]
    api.write("Deployment", "coredns", spec=workload("new", replicas=9))
    assert restore(api, store) == [["coredns"], []]
    assert api.objects["Deployment", "coredns"]["spec"] == workload("old", replicas=9)


def test_only_kubesprays_labels_and_taints_are_restored(api, store):
    api.write("Node", "n1", metadata={"labels": {"pool": "a"}}, spec={})
    objects.save(api.host, store, WANTED)
    taints = [{"key": key, "effect": "NoSchedule"} for key in ("gpu", "users")]
    api.write(
        "Node", "n1", metadata={"labels": {"pool": "b", "users": "x"}}, spec={"taints": taints}
    )
    restore(api, store)
    assert api.writes == [
        ("label", "node", "n1", "pool=a"),
        ("taint", "node", "n1", "gpu:NoSchedule-"),
    ]


@pytest.mark.parametrize("succeeds", [True, False])
def test_pacing_covers_only_kubesprays_daemon_sets_and_leaves_nothing(api, store, succeeds):
    for name, spec in (("flannel", {}), ("users", {}), ("config", {"minReadySeconds": 3})):
        api.write(
            "DaemonSet",
            name,
            metadata={"annotations": {}, "generation": 0},
            spec=workload("old", **spec),
        )
    objects.save(api.host, store, WANTED)
    before = copy.deepcopy(api.objects)
    objects.pace(api.host, store)
    paces = [each["spec"].get("minReadySeconds") for each in [*api.objects.values()][1:]]
    assert paces == [15, None, 3]
    if succeeds:
        pacing.end(api.host, waits=True)
    else:
        assert restore(api, store) == [[], []]
    assert api.objects == before


def test_objects_that_release_0_5_0_has_saved_are_restored(api, store):
    saved = {
        "ConfigMap/kube-system/coredns": api.objects["ConfigMap", "coredns"],
        "ClusterRole.rbac.authorization.k8s.io/kube-system/new": None,
        "ConfigMap/kube-system/never-created": None,
    }
    store.write("objects.json", {"objects": saved, "nodes": {}, "node_keys": []})
    api.write("ConfigMap", "coredns", data=NEW)
    api.write("ClusterRole", "new")
    api.write("ConfigMap", "kubeadm-config", "kubeadm")
    assert restore(api, store) == [["new", "coredns"], []]
    assert [*api.objects] == [("ConfigMap", "coredns"), ("ConfigMap", "kubeadm-config")]

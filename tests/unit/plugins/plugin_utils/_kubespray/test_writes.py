# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a run may write is read from the real Kubespray."""

from __future__ import annotations

from fnmatch import fnmatchcase

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.prediction import (
    created,
    writes,
)
from ansible_collections.k8n.cluster.tests.unit import kubespray_defaults, real_kubespray

pytestmark = real_kubespray.needs_kubespray
MIRROR = [{"prefix": "images.example", "mirrors": [{"host": "http://mirror.example"}]}]


def found(tags="", **variables):
    values = kubespray_defaults.chosen(**variables).values("one")
    return writes.find(kubespray_defaults.roles(), [values], {*tags.split()})


def covered(written, *paths):
    return {path for path in paths if any(fnmatchcase(path, each) for each in written.patterns)}


def test_a_full_run_covers_the_files_of_every_component_and_none_of_the_user():
    written = found(
        containerd_registries_mirrors=MIRROR,
        additional_sysctl=[{"name": "vm.swappiness", "value": 1}],
        metrics_server_enabled=True,
        node_taints=["a=b:NoSchedule"],
    )
    own = {
        "/etc/kubernetes/kubelet-config.yaml", "/etc/kubernetes/manifests/kube-apiserver.yaml", "/etc/etcd.env",
        "/etc/kubernetes/ssl/apiserver.crt", "/etc/containerd/config.toml", "/usr/local/bin/containerd",
        "/etc/containerd/certs.d/images.example/hosts.toml", "/etc/resolv.conf", "/etc/sysctl.d/99-sysctl.conf",
    }  # fmt: skip
    users = (
        "/usr/local/bin/backup",
        "/etc/systemd/system/app.service",
        "/etc/kubernetes/manifests/app.yaml",
    )
    assert covered(written, *own, *users, "/var/lib/etcd/member") == own
    assert "/proc/sys/vm/swappiness" in written.sysctls
    assert "a:NoSchedule" in written.node_keys
    assert {*written.objects} >= {
        "ConfigMap/kube-system/coredns", "ConfigMap/kube-system/kubeadm-config",
        "DaemonSet.apps/kube-system/calico-node", "DaemonSet.apps/kube-system/kube-proxy",
        "Deployment.apps/kube-system/metrics-server",
    }  # fmt: skip


@pytest.mark.parametrize(
    ("tags", "path"),
    [
        ("download facts kubelet", "/etc/kubernetes/kubelet-config.yaml"),
        ("container-engine", "/etc/containerd/config.toml"),
        ("control-plane facts", "/etc/kubernetes/manifests/kube-scheduler.yaml"),
    ],
)
def test_tags_narrow_the_files(tags, path):
    candidates = (
        "/etc/kubernetes/kubelet-config.yaml", "/etc/containerd/config.toml", "/etc/etcd.env",
        "/etc/kubernetes/manifests/kube-scheduler.yaml",
    )  # fmt: skip
    assert covered(found(tags), *candidates) == {path}


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({}, {"system:coredns", "kube-proxy", "kubeadm:bootstrap-signer-clusterinfo"}),
        (
            {
                "metrics_server_enabled": True,
                "kube_proxy_remove": True,
                "remove_anonymous_access": True,
            },
            {"system:coredns", "metrics-server"},
        ),
    ],
)
def test_a_deleted_object_is_expected_only_if_a_run_would_create_it(variables, expected):
    deleted = {
        "ClusterRoleBinding.rbac.authorization.k8s.io/kube-system/system:coredns": "applied",
        "Deployment.apps/kube-system/metrics-server": "applied",
        "Deployment.apps/kube-system/users-own": "applied",
        "DaemonSet.apps/kube-system/kube-proxy": "kubeadm v1.35",
        "RoleBinding.rbac.authorization.k8s.io/kube-public/kubeadm:bootstrap-signer-clusterinfo": "kubeadm v1.35",
    }
    values = kubespray_defaults.chosen(**variables).values("one")
    found = created.expected(deleted, kubespray_defaults.roles(), values)
    assert {name.rpartition("/")[2] for name in found} == expected

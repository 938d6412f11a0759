# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a run may write is read from the real Kubespray."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.prediction import created
from ansible_collections.k8n.cluster.tests.unit import kubespray_defaults, real_kubespray

pytestmark = real_kubespray.needs_kubespray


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

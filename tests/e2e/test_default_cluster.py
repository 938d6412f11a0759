# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The default cluster is deployed, grows, shrinks and is verified."""

from __future__ import annotations

import pytest
from _cluster import APPLY, NAMED, VERIFY, assert_etcd_healthy, titles, well
from _default import ADDRESSES, FIRST, OFFLINE, SECOND, SPARE, THIRD
from _fixes import printed
from _kubernetes import assert_ready, assert_web, items, kubectl

pytestmark = pytest.mark.first_day


@pytest.fixture
def cluster(default_cluster):
    return default_cluster


def names(cluster, what):
    return [each["metadata"]["name"] for each in items(cluster, what)]


def test_up_deploys_one_control_plane_host_and_three_etcd_members(cluster):
    assert_ready(cluster)
    assert_etcd_healthy(cluster, [FIRST, SECOND, THIRD])
    assert names(cluster, "nodes -l node-role.kubernetes.io/control-plane") == [FIRST]
    assert any(cluster.network_plugin in name for name in names(cluster, "daemonsets -A"))
    assert "password is required" in cluster.shell("sudo -n true").output
    listed = cluster.shell("KUBECONFIG=$PWD/prod/artifacts/admin.conf kubectl get nodes")
    assert well(listed).count(" Ready ") == 3


def test_a_worker_is_added(cluster):
    cluster.listed(ADDRESSES)
    well(cluster.paste(f"ansible-playbook k8n.cluster.init -e k8n_dir=. {OFFLINE}"))
    assert titles(cluster) == [f"Add the worker {SPARE}"]
    well(cluster.run(*APPLY))
    assert_ready(cluster)
    assert_web(cluster)


def test_the_worker_is_removed(cluster):
    cluster.listed(ADDRESSES[:3])
    assert titles(cluster) == [f"Remove the worker {SPARE}"]
    well(cluster.run(*APPLY, *NAMED))
    assert names(cluster, "nodes") == [FIRST, SECOND, THIRD]
    assert cluster.on_host(SPARE, "test -e /etc/kubernetes").returncode


def test_verify_passes(cluster):
    assert "Workload test passed" in well(cluster.run(*VERIFY))
    assert_web(cluster)


def test_the_secrets_of_cert_manager_survive(cluster):
    """The lab has no images of cert-manager, so its pods do not start."""
    kubectl(cluster, "create namespace cert-manager")
    kubectl(cluster, "-n cert-manager create secret generic company-ca")
    enabled = """-e '{"cert_manager_enabled": true}'"""
    refused = cluster.paste(
        f"ansible-playbook k8n.cluster.kubespray -b -K --tags cert-manager {enabled}"
    )
    assert refused.code
    well(cluster.paste(f"{printed(refused.output)[0].line} {enabled}"))
    assert "company-ca" in names(cluster, "secrets -n cert-manager")
    assert "cert-manager" in names(cluster, "deployments -n cert-manager")
    kubectl(cluster, "delete --ignore-not-found -f /etc/kubernetes/addons/cert_manager")

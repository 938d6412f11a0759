# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test switching a host's API endpoint from the first control plane host to itself. The binaries are mocks."""

from __future__ import annotations

import json

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import endpoint, renewal

FIRST, OWN = "10.0.1.11:6443", "10.0.1.12:6443"


def kubeconfig(server):
    return f"clusters:\n- cluster:\n    server: https://{server}\n"


@pytest.fixture
def host(programs, tmp_path):
    """Return a factory for a fake host.

    `joined` is the API endpoint in the host's kubeconfigs, and `written` is the endpoint in its kubeadm configuration.
    """

    def make(joined, written):
        data = {
            "kubeconfig": kubeconfig(joined),
            "ClusterConfiguration": f"controlPlaneEndpoint: {joined}\n",
            "kubeconfig.conf": kubeconfig("127.0.0.1:6443"),
        }
        for name, text in {
            "kubeadm-config.yaml": f'controlPlaneEndpoint: "{written}"\n',
            "admin.conf": kubeconfig(joined),
            "kubelet.conf": kubeconfig(joined),
            "scheduler.conf": kubeconfig(OWN),
            "login": kubeconfig("another.cluster:6443"),
            "maps": json.dumps({"items": [{"data": data}]}),
        }.items():
            (tmp_path / name).write_text(text)
        folder = programs(kubectl=f"cat {tmp_path}/maps", systemctl="")
        return renewal.Places(folder, folder, login=f"{folder}/login")

    return make


@pytest.mark.parametrize("check_mode", [False, True])
def test_endpoint_move_rewrites_only_kubeconfigs_and_configmaps_that_name_the_old_host(
    host, tmp_path, check_mode
):
    assert endpoint.move(host(FIRST, OWN), True, 5, check_mode) == [
        f"{tmp_path}/kubelet.conf",
        f"{tmp_path}/admin.conf",
        "kube-public/cluster-info",
        "kube-system/kubeadm-config",
    ]
    assert (tmp_path / "admin.conf").read_text() == kubeconfig(FIRST if check_mode else OWN)
    ran = (tmp_path / "ran").read_text()
    assert ran.count("systemctl restart kubelet") == (0 if check_mode else 1)
    assert ran.count(OWN) == (0 if check_mode else 2)


def test_moving_the_api_endpoint_a_second_time_changes_nothing(host):
    places = host(FIRST, OWN)
    assert endpoint.move(places, False, 5, False)
    assert endpoint.move(places, False, 5, False) == []


def test_api_endpoint_that_is_a_load_balancer_is_not_rewritten(host):
    assert endpoint.move(host("lb.example:8383", "lb.example:8383"), True, 5, False) == []

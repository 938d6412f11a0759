# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host import control_plane

SERVER = """\
apiVersion: v1
kind: Pod
spec:
  containers:
  - command:
    - kube-apiserver
    - --advertise-address=10.0.1.11
    - --etcd-servers=https://10.0.1.11:2379,https://10.0.1.12:2379,https://10.0.2.11:2379
    - --service-cluster-ip-range=10.233.0.0/18
    image: {image}
"""
MANAGER = """\
apiVersion: v1
kind: Pod
spec:
  containers:
  - command:
    - kube-controller-manager
    - --cluster-cidr=10.233.64.0/18,fd85:ee78:d8a6:8607::1:0000/112
    - --cluster-name=cluster.local
    - --service-cluster-ip-range=10.233.0.0/18
    image: registry.k8s.io/kube-controller-manager:v1.35.4
"""


def test_settings_are_read_from_the_static_pod_manifests(tmp_path):
    assert control_plane.collect(tmp_path) is None
    (tmp_path / "manifests").mkdir()
    (tmp_path / "manifests" / "kube-apiserver.yaml").write_text(
        SERVER.format(image="registry.k8s.io/kube-apiserver:v1.35.4")
    )
    (tmp_path / "manifests" / "kube-controller-manager.yaml").write_text(MANAGER)
    (tmp_path / "kubelet-config.yaml").write_text(
        "kind: KubeletConfiguration\ncontainerRuntimeEndpoint : unix:///var/run/containerd/containerd.sock\n"
    )

    assert control_plane.collect(tmp_path) == {
        "version": "1.35.4",
        "cluster_name": "cluster.local",
        "services": ["10.233.0.0/18"],
        "pods": ["10.233.64.0/18", "fd85:ee78:d8a6:8607::1:0000/112"],
        "etcd": ["https://10.0.1.11:2379", "https://10.0.1.12:2379", "https://10.0.2.11:2379"],
        "runtime": "unix:///var/run/containerd/containerd.sock",
    }


@pytest.mark.parametrize(
    ("image", "version"),
    [
        ("registry.k8s.io/kube-apiserver:v1.34.3", "1.34.3"),
        ("10.0.0.1:5000/kube-apiserver:v1.34.3-eks", "1.34.3"),
        ("registry.example.org:5000/kube-apiserver:v1.34.3@sha256:0123", "1.34.3"),
        ("registry.example.org/kube-apiserver@sha256:0123", None),
        ("registry.example.org/kube-apiserver:latest", None),
    ],
)
def test_api_server_version_is_read_from_the_image_tag(tmp_path, image, version):
    (tmp_path / "manifests").mkdir()
    (tmp_path / "manifests" / "kube-apiserver.yaml").write_text(SERVER.format(image=image))

    found = control_plane.collect(tmp_path) or {}

    assert (found["version"], found["cluster_name"], found["pods"]) == (version, None, [])

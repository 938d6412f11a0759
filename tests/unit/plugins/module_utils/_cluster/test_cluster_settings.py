# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import settings

KUBELET = """\
# written by Ansible
authentication:
  anonymous:
    enabled: false
  webhook:
    enabled: True
clusterDNS:
- 10.233.0.3
maxPods: 110
staticPodURLHeader:
  X-Key: abc
"""
POD = """\
metadata:
  annotations:
    haproxy-cfg-checksum: abc
  name: kube-apiserver
spec:
  containers:
  - command:
    - kube-apiserver
    - --anonymous-auth=True
    - --etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379
    env:
    - name: https_proxy
      value: abc
    image: registry.k8s.io/kube-apiserver:v1.35.4
"""
CONTAINERD = """\
version = 3
[plugins]
  [plugins."io.containerd.cri.v1.images".pinned_images]
    sandbox = "registry.k8s.io/pause:3.10"
  [plugins."io.containerd.grpc.v1.cri".registry.configs."r.example".auth]
    username = "abc"
[debug]
  level = "info"
"""
ENVIRONMENT = """\
KUBE_LOG_LEVEL="--v=2"
KUBELET_ARGS="--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf \\
--config=/etc/kubernetes/kubelet-config.yaml \\
 "
HTTPS_PROXY=http://me:abc@proxy:3128
"""


@pytest.mark.parametrize(
    ("content", "found"),
    [
        (
            KUBELET,
            {
                "authentication.anonymous.enabled": "false",
                "authentication.webhook.enabled": "True",
                "clusterDNS": "10.233.0.3",
                "maxPods": "110",
                "staticPodURLHeader.X-Key": "(not shown)",
            },
        ),
        (
            POD,
            {
                "metadata.name": "kube-apiserver",
                "spec.containers.command": "kube-apiserver",
                "--anonymous-auth": "True",
                "--etcd-servers": "https://10.0.0.1:2379,https://10.0.0.2:2379",
                "spec.containers.env.name": "https_proxy",
                "spec.containers.env.value": "(not shown)",
                "spec.containers.image": "registry.k8s.io/kube-apiserver:v1.35.4",
            },
        ),
        (
            CONTAINERD,
            {
                "version": "3",
                'plugins."io.containerd.cri.v1.images".pinned_images.sandbox': '"registry.k8s.io/pause:3.10"',
                'plugins."io.containerd.grpc.v1.cri".registry.configs."r.example".auth.username': "(not shown)",
                "debug.level": '"info"',
            },
        ),
        (
            ENVIRONMENT,
            {
                "KUBE_LOG_LEVEL": '"--v=2"',
                "KUBELET_ARGS": '"--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf',
                "--config": "/etc/kubernetes/kubelet-config.yaml",
                "": '"',
                "HTTPS_PROXY": "(not shown)",
            },
        ),
        ("net.ipv4.ip_forward=1\n", {"net.ipv4.ip_forward": "1"}),
    ],
)
def test_config_files_are_parsed_into_key_value_pairs_with_secrets_masked(content, found):
    assert settings.settings(content) == found


@pytest.mark.parametrize("name", ["--token", "bgp_password", "--oidc-client-secret"])
def test_value_with_a_secret_like_name_is_masked(name):
    assert settings.settings(f"{name}=abc") == {name: "(not shown)"}
    assert settings.settings(f'ARGS="--v=2 {name}=abc"') == {"ARGS": "(not shown)"}


def test_long_values_that_differ_only_at_the_end_still_differ_after_truncation():
    one, other = (settings.settings(f"a={'x' * 5000}{end}")["a"] for end in "12")

    assert one != other and len(one) < 400


def test_version_is_empty_for_a_binary_that_exits_non_zero(tmp_path):
    for name, code in (("kubelet", 0), ("runc", 1)):
        program = tmp_path / name
        program.write_text(f"#!/bin/sh\necho {name} 1\nexit {code}\n")
        program.chmod(0o700)

    assert settings.collect([str(tmp_path / "none")], [], str(tmp_path), 5.0) == [
        {"place": "programs", "name": "kubelet", "value": "kubelet 1"},
        {"place": "programs", "name": "runc", "value": ""},
    ]

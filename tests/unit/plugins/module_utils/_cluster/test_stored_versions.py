# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read the versions of kubeadm's objects through a mock kubectl."""

from __future__ import annotations

import json

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import stored_versions
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.kubernetes import Places

CONFIG = {
    "data": {"ClusterConfiguration": "kind: ClusterConfiguration\nkubernetesVersion: v1.35.4\n"}
}


def proxy(image):
    return {"items": [{"spec": {"template": {"spec": {"containers": [{"image": image}]}}}}]}


@pytest.mark.parametrize(
    ("config", "daemonsets", "versions"),
    [
        (CONFIG, proxy("mirror:5000/kube-proxy:v1.35.4@sha256:ab"), ["1.35.4"]),
        (CONFIG, proxy("kube-proxy:v1.34.3"), ["1.34.3", "1.35.4"]),
        (CONFIG, {"items": []}, ["1.35.4"]),
        (CONFIG, None, None),
        ({"data": {"ClusterConfiguration": ""}}, {"items": []}, None),
    ],
)
def test_versions_are_known_only_if_both_objects_were_read(tmp_path, config, daemonsets, versions):
    kubectl = tmp_path / "kubectl"
    kubectl.write_text(
        f"#!/bin/sh\ncase $* in *kubeadm-config) cat {tmp_path}/config ;; *) cat {tmp_path}/sets ;; esac\n"
    )
    kubectl.chmod(0o755)
    (tmp_path / "config").write_text(json.dumps(config))
    (tmp_path / "sets").write_text(json.dumps(daemonsets))
    places = Places(str(kubectl), str(tmp_path / "admin.conf"))
    assert stored_versions.collect(places, 30) == versions

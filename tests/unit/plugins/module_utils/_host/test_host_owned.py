# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the proof that a process or service belongs to a cluster."""

from __future__ import annotations

import os
import socket

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host import owned, ports


def write(root, files):
    for name, content in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(content)


@pytest.mark.parametrize(
    ("file", "content", "expected"),
    [
        ("cgroup", "0::/kubepods.slice/kubepods-burstable.slice/cri-containerd-1.scope", True),
        ("cgroup", "0::/system.slice/nginx.service", False),
        ("mountinfo", "9 8 8:1 /var/lib/kubelet/pods/0a-1b/etc-hosts /etc/hosts rw", True),
        ("mountinfo", "9 8 0:5 / /var/lib/kubelet/pods/0a-1b/volumes/token rw", False),
    ],
)
def test_pod_is_recognized_by_its_cgroup_or_its_mounts(tmp_path, file, content, expected):
    write(tmp_path, {file: content})
    assert owned.in_pod(tmp_path) is expected


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        (
            {
                "etc/default/etcd": "",
                "etc/systemd/system/kubelet.service": "ExecStart=/usr/bin/kubelet",
            },
            [],
        ),
        ({"etc/etcd.env": "", "opt/kube/kubelet.env": ""}, ["etcd", "kubelet"]),
        (
            {"etc/systemd/system/kubelet.service": "EnvironmentFile=-/etc/kubernetes/kubelet.env"},
            ["kubelet"],
        ),
    ],
)
def test_services_are_recognized_by_the_files_that_kubespray_writes(tmp_path, files, expected):
    write(tmp_path, files)
    assert owned.services({"kube_config_dir": "/opt/kube"}, tmp_path) == expected


@pytest.mark.parametrize(
    ("files", "expected"),
    [({}, None), ({"etc/etcd.env": ""}, True), ({"proc/7/cgroup": "0::/kubepods/pod1"}, True)],
)
def test_listener_named_etcd_is_marked_only_with_proof(tmp_path, files, expected):
    write(tmp_path, {"proc/7/comm": "etcd", **files})
    (tmp_path / "proc/7/fd").symlink_to(f"/proc/{os.getpid()}/fd")
    (tmp_path / "proc/net").symlink_to("/proc/net")
    with socket.create_server(("127.0.0.1", 0)) as server:
        wanted = {"protocol": "tcp", "port": server.getsockname()[1]}
        (taken,) = ports.collect({"ports": [wanted]}, tmp_path)["taken"]
    assert (taken["process"], taken.get("own")) == ("etcd", expected)

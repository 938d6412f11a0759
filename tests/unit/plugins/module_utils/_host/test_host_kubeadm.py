# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import time
from types import SimpleNamespace

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host import kubeadm

FRESH = {
    "ran": False,
    "joined": False,
    "joining": False,
    "ca": False,
    "networks": [],
    "without_network": False,
    "initialized": None,
    "control_plane": None,
    "versions": {},
}
CONFIG = "/var/lib/kubelet/config.yaml"


def make(root, *paths, text="", mode=0o644):
    for name in paths:
        path = root / name.lstrip("/")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
        path.chmod(mode)


def kubectl(root, script):
    make(root, "/usr/local/bin/kubectl", text=f"#!/bin/sh\n{script}\n", mode=0o755)
    make(root, "/etc/kubernetes/admin.conf")


def test_fresh_host_has_no_kubeadm_state(tmp_path):
    make(tmp_path, "/etc/cni/net.d/README", "/etc/kubernetes/kubelet.env")

    assert kubeadm.state({}, tmp_path) == FRESH


def test_joined_node_is_detected_from_its_files_without_running_kubectl(tmp_path):
    kubectl(tmp_path, "touch $0.called")
    make(tmp_path, CONFIG, "/etc/kubernetes/kubelet.conf", "/etc/kubernetes/ssl/ca.crt")
    make(tmp_path, *(f"/etc/cni/net.d/{number}.conflist" for number in range(9)))

    assert kubeadm.state({}, tmp_path) == {
        **FRESH,
        "ran": True,
        "joined": True,
        "ca": True,
        "networks": [f"{number}.conflist" for number in range(5)],
    }
    # kubectl is not called if the files already show the state.
    assert not (tmp_path / "usr/local/bin/kubectl.called").exists()


@pytest.mark.parametrize(
    ("script", "initialized"),
    [
        ("echo '{}'", True),
        (
            "echo 'Error from server (NotFound): configmaps \"cluster-info\" not found' >&2; exit 1",
            False,
        ),
        ("echo 'The connection to the server 10.0.0.1:6443 was refused' >&2; exit 1", None),
        ("echo 'Error from server (Forbidden): no' >&2; exit 1", None),
    ],
)
def test_deployment_interrupted_before_the_cni_plugin_was_installed_is_detected(
    tmp_path, script, initialized
):
    kubectl(tmp_path, script)
    make(tmp_path, CONFIG, "/etc/kubernetes/kubelet.conf")

    found = kubeadm.state({}, tmp_path)

    assert (found["without_network"], found["initialized"]) == (True, initialized)


def test_kubectl_requests_cluster_info_without_a_proxy(tmp_path, monkeypatch):
    monkeypatch.setenv("https_proxy", "http://proxy.example.org")
    kubectl(tmp_path, 'echo "$https_proxy$@" > "$0.asked"')
    make(tmp_path, CONFIG)

    assert kubeadm.state({}, tmp_path)["initialized"] is True
    assert (tmp_path / "usr/local/bin/kubectl.asked").read_text(encoding="utf-8") == (
        f"--kubeconfig={tmp_path}/etc/kubernetes/admin.conf get --raw "
        "/api/v1/namespaces/kube-public/configmaps/cluster-info\n"
    )


def test_etcd_and_kubelet_versions_are_reported_only_once_they_are_configured(tmp_path):
    for name, said in (
        ("etcd", "etcd Version: 3.6.10\nGo Version: go1.26.1"),
        ("kubelet", "Kubernetes v1.35.4"),
    ):
        make(tmp_path, f"/opt/bin/{name}", text=f"#!/bin/sh\necho '{said}'\n", mode=0o755)

    def versions():
        return kubeadm.state({"bin_dir": "/opt/bin"}, tmp_path)["versions"]

    # No version is reported while the binaries are installed but their configuration files are still missing.
    assert versions() == {}
    make(tmp_path, "/etc/etcd.env", "/etc/kubernetes/manifests/kube-apiserver.yaml")
    assert versions() == {"etcd": "3.6.10", "kubelet": "1.35.4"}
    make(tmp_path, "/opt/bin/etcd", text="#!/bin/sh\necho 3.6.10; exit 1\n", mode=0o755)
    (tmp_path / "opt/bin/kubelet").unlink()
    assert versions() == {"etcd": None}


@pytest.mark.parametrize(("tag", "version"), [("v3.6.10", "3.6.10"), ("latest", None)])
def test_containerized_etcd_version_is_parsed_from_its_wrapper_script_without_running_it(
    tmp_path, tag, version
):
    """The test's etcd script starts a Docker container, like roles/etcd/templates/etcd.j2 of Kubespray v2.31.0."""
    make(tmp_path, "/usr/bin/docker", text='#!/bin/sh\ntouch "$0.called"\n', mode=0o755)
    lines = (
        f"#!/bin/bash\n{tmp_path}/usr/bin/docker run", "--restart=on-failure:5", "-v /var/lib/etcd:/var/lib/etcd:rw",
        "--name=etcd1", f"10.0.0.1:5000/coreos/etcd:{tag}", "/usr/local/bin/etcd", '"$@"',
    )  # fmt: skip
    make(tmp_path, "/usr/local/bin/etcd", text=" \\\n  ".join(lines), mode=0o755)
    make(tmp_path, "/etc/etcd.env")

    assert kubeadm.state({}, tmp_path)["versions"] == {"etcd": version}
    assert not (tmp_path / "usr/bin/docker.called").exists()


def test_kubeadm_init_completion_is_unknown_without_admin_conf(tmp_path):
    make(tmp_path, CONFIG)

    found = kubeadm.state({}, tmp_path)

    assert (found["without_network"], found["initialized"]) == (True, None)


def test_kubeadm_state_is_read_from_custom_config_cert_and_bin_directories(tmp_path):
    wants = {"kube_config_dir": "/srv/k", "kube_cert_dir": "/srv/c", "bin_dir": "/opt/bin"}
    make(tmp_path, "/srv/k/bootstrap-kubelet.conf", "/srv/c/ca.crt", "/srv/k/admin.conf", CONFIG)
    make(tmp_path, "/opt/bin/kubectl", text="#!/bin/sh\n", mode=0o755)

    assert kubeadm.state(wants, tmp_path) == {
        **FRESH,
        "ran": True,
        "joining": True,
        "ca": True,
        "without_network": True,
        "initialized": True,
    }


@pytest.mark.parametrize(
    ("program", "before", "after"),
    [
        # A kubeadm or kubelet that a killed playbook run started keeps running, and may still finish the join.
        ("kubeadm", "/etc/kubernetes/ssl/ca.crt", {"ca": True, "joined": True}),
        ("kubelet", "/etc/kubernetes/bootstrap-kubelet.conf", {"joining": True, "joined": True}),
    ],
)
def test_probe_waits_for_a_running_kubeadm_or_a_joining_kubelet_to_finish(
    tmp_path, monkeypatch, program, before, after
):
    make(tmp_path, "/proc/7/comm", text=f"{program}\n")
    make(tmp_path, before)

    def sleep(_seconds):
        make(tmp_path, "/etc/kubernetes/kubelet.conf")
        (tmp_path / "proc/7/comm").unlink()

    monkeypatch.setattr(time, "sleep", sleep)

    assert kubeadm.state({}, tmp_path) == {**FRESH, **after}


def test_wait_for_a_joining_kubelet_ends_after_a_timeout(tmp_path, monkeypatch):
    make(tmp_path, "/proc/7/comm", text="kubelet\n")
    make(tmp_path, "/etc/kubernetes/bootstrap-kubelet.conf")
    clock = iter(range(100))
    monkeypatch.setattr(time, "monotonic", lambda: next(clock))
    monkeypatch.setattr(time, "sleep", lambda _seconds: None)

    assert kubeadm.state({}, tmp_path) == {**FRESH, "joining": True}
    assert next(clock) == 16


def test_probe_does_not_wait_for_a_kubelet_that_has_already_joined(tmp_path, monkeypatch):
    make(tmp_path, "/proc/7/comm", text="kubelet\n")
    make(tmp_path, "/etc/kubernetes/bootstrap-kubelet.conf", "/etc/kubernetes/kubelet.conf")
    monkeypatch.delattr(time, "sleep")

    assert kubeadm.state({}, tmp_path) == {**FRESH, "joining": True, "joined": True}


def test_ip_forwarding_and_missing_binaries_are_collected_for_kubeadm_preflight(tmp_path):
    make(tmp_path, "/proc/sys/net/ipv4/ip_forward", text="1\n")
    make(tmp_path, "/usr/sbin/losetup", "/bin/mount", mode=0o755)
    make(tmp_path, "/usr/bin/cp")

    found = kubeadm.collect({}, tmp_path)

    assert found["forwarding"] == {
        "ipv4": {"value": "1", "read_only": False},
        "ipv6": {"value": None, "read_only": False},
    }
    assert found["missing"] == ["cp"]
    assert found["controllers"] is None
    assert {name: found[name] for name in FRESH} == FRESH


def test_read_only_proc_sys_is_detected(tmp_path, monkeypatch):
    make(tmp_path, "/proc/sys/net/ipv4/ip_forward", text="0\n")
    flags = SimpleNamespace(f_flag=os.ST_RDONLY | os.ST_NOSUID)
    monkeypatch.setattr(os, "statvfs", lambda _path: flags)

    assert kubeadm.collect({}, tmp_path)["forwarding"]["ipv4"] == {"value": "0", "read_only": True}


def test_enabled_cgroup_controllers_are_read_for_cgroup_v1_and_v2(tmp_path):
    heading = "#subsys_name\thierarchy\tnum_cgroups\tenabled\n"
    unmounted = "cpuset\t0\t1\t1\n"
    make(
        tmp_path,
        "/proc/cgroups",
        text=f"{heading}{unmounted}cpu\t1\t1\t1\nmemory\t0\t1\t0\npids\t8\t1\t1\n",
    )

    assert kubeadm.collect({}, tmp_path)["controllers"] == ["cpu", "pids"]
    assert kubeadm.collect({}, tmp_path)["cgroup_version"] == 1
    make(tmp_path, "/sys/fs/cgroup/cgroup.controllers", text="cpuset cpu io memory pids\n")
    assert kubeadm.collect({}, tmp_path)["controllers"] == [
        "cpu", "cpuset", "devices", "freezer", "io", "memory", "pids",
    ]  # fmt: skip


@pytest.mark.parametrize(("user", "expected"), [(0, True), (1000, False)])
def test_sysctl_that_root_cannot_open_for_writing_is_read_only(
    tmp_path, monkeypatch, user, expected
):
    def denying(path, flags):
        """A mock of a security module, such as AppArmor in an LXC container."""
        if flags & os.O_WRONLY:
            raise PermissionError
        return real(path, flags)

    make(tmp_path, "/proc/sys/net/ipv4/ip_forward", text="0\n")
    real = os.open
    with monkeypatch.context() as patch:
        patch.setattr(os, "open", denying)
        patch.setattr(os, "geteuid", lambda: user)
        found = kubeadm.collect({}, tmp_path)
    assert found["forwarding"]["ipv4"] == {"value": "0", "read_only": expected}


LABELLED = """echo '{"metadata": {"labels": {"node-role.kubernetes.io/control-plane": ""}}}'"""
KUBELET_CONF = "/etc/kubernetes/kubelet.conf"


@pytest.mark.parametrize(
    ("files", "script", "is_half_joined"),
    [
        ((), "exit 1", True),
        ((KUBELET_CONF,), "echo '{}'", True),
        ((KUBELET_CONF,), "echo 'Error from server (NotFound): no node' >&2; exit 1", True),
        ((KUBELET_CONF,), LABELLED, False),
        ((KUBELET_CONF,), "echo 'connection refused' >&2; exit 1", False),
        # A host that has completed Kubespray's role is never reset for a missing label or file.
        (("/usr/local/bin/k8s-certs-renew.sh",), "echo '{}'", False),
    ],
)
def test_control_plane_join_that_stopped_after_the_kubelet_is_detected(
    tmp_path, files, script, is_half_joined
):
    kubectl(tmp_path, script)
    make(tmp_path, CONFIG, *files)
    make(
        tmp_path,
        "/etc/kubernetes/kubeadm-controlplane.yaml",
        text="nodeRegistration:\n  name: n2\n",
    )

    assert kubeadm.state({}, tmp_path).get("half_joined", False) is is_half_joined

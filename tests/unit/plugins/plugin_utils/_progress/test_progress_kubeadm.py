# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests that every kubeadm preflight error is explained, and that a host cannot inject text into the explanation."""

from __future__ import annotations

import re

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.kubeadm import REFUSALS, refused

# The name of every kubeadm preflight check in Kubernetes 1.35.4 (cmd/kubeadm/app/{preflight,phases/upgrade}), with a
# sample error message.
NAMES = {
    "NumCPU": "the number of available CPUs 1 is less than the required 2",
    "Mem": "the system RAM (1500 MB) is less than the minimum 1700 MB",
    "KubernetesVersion": "couldn't parse Kubernetes version",
    "Firewalld": "firewalld is active",
    "Port-6443": "Port 6443 is in use",
    "FileAvailable--etc-kubernetes-manifests-etcd.yaml": "/etc/kubernetes/manifests/etcd.yaml already exists",
    "FileAvailable--etc-kubernetes-kubelet.conf": "/etc/kubernetes/kubelet.conf already exists",
    "DirAvailable--var-lib-etcd": "/var/lib/etcd is not empty",
    "DirAvailable--etc-kubernetes-manifests": "/etc/kubernetes/manifests is not empty",
    "HTTPProxy": "invalid URL",
    "HTTPProxyCIDR": "error parsing CIDR",
    "CRI": "could not connect to the container runtime",
    "ContainerRuntimeVersion": "could not check if the runtime config is available",
    "Swap": "swap is supported for cgroup v2 only",
    "FileExisting-losetup": "losetup not found in system path",
    "FileExisting-conntrack": "conntrack not found in system path",
    "SystemVerification": "unexpected kernel config: CONFIG_MEMCG",
    "Hostname": "hostname could not be reached",
    "KubeletVersion": "couldn't get kubelet version",
    "Service-kubelet": "kubelet service is not active",
    "FileContent--proc-sys-net-ipv4-ip_forward": "contents are not set to 1",
    "FileContent--proc-sys-net-ipv6-conf-default-forwarding": "does not exist",
    "FileContent--proc-sys-net-bridge-bridge-nf-call-iptables": "does not exist",
    "FileContent--proc-sys-x": "does not exist",
    "ExternalEtcdVersion": "context deadline exceeded",
    "ExternalEtcdClientCertificates": "/etc/ssl/etcd/ssl/ca.pem doesn't exist",
    "ImagePull": "failed to pull image",
    "IsPrivilegedUser": "user is not running as root",
    "CreateJob": 'Job "upgrade-health-check-1" in the namespace "kube-system" did not complete in 15s',
    "ControlPlaneNodesReady": "there are NotReady control-planes in the cluster: [node1]",
    "StaticPodManifest": "manifest files not found",
    "CoreDNSUnsupportedPlugins": "CoreDNS cannot migrate the following plugins",
    "CoreDNSMigration": "CoreDNS will not be upgraded",
}
# Samples for kubeadm's check SystemVerification, which can fail for several reasons: (check, message, part of the
# expected explanation).
REASONS = (
    ("SystemVerification", "cgroups v1 support is deprecated", "cgroup v1"),
    ("SystemVerification", "missing required cgroups: memory", "cgroup controller"),
    ("SystemVerification", "failed to parse kernel config: no config path", "configuration of the running kernel"),
)  # fmt: skip


def printed(*lines: str) -> str:
    return "\n".join(["stderr: [preflight] Some fatal errors occurred:", *lines])


@pytest.mark.parametrize(("name", "text"), NAMES.items())
def test_every_kubeadm_preflight_check_has_an_explanation(name: str, text: str) -> None:
    ((meaning, fix),) = refused(printed(f"\t[ERROR {name}]: {text}"))
    assert meaning.startswith(f"kubeadm preflight error [{name}]: ")
    assert "See kubeadm" not in meaning
    assert not re.search(r"[{}]", meaning + fix)


@pytest.mark.parametrize(("name", "text", "said"), REASONS)
def test_system_verification_error_is_explained_by_the_cause_in_its_message(
    name: str, text: str, said: str
) -> None:
    ((meaning, _fix),) = refused(printed(f"\t[ERROR {name}]: {text}"))
    assert said in meaning


def test_every_kubeadm_error_explanation_is_matched_by_a_sample_message() -> None:
    lines = [*NAMES.items(), *((name, text) for name, text, _said in REASONS)]
    met = set()
    for name, text in lines:
        ((meaning, _fix),) = refused(printed(f"[ERROR {name}]: {text}"))
        met.add(meaning.partition("]: ")[2])
    assert [
        each.name
        for each in REFUSALS
        if each.meaning.replace("{rest}", "6443") not in met
        and each.meaning.replace("{rest}", "losetup") not in met
    ] == []


def test_kubeadm_errors_are_matched_only_at_line_start_and_deduplicated() -> None:
    twice = printed("[ERROR Mem]: a", "\t[ERROR Mem]: b", "cmd: kubeadm init # [ERROR Swap]: c")
    assert [meaning.partition("]")[0] for meaning, _fix in refused(twice)] == [
        "kubeadm preflight error [Mem"
    ]


@pytest.mark.parametrize(
    "message",
    [
        "[ERROR Mem]: of another program",
        printed("[WARNING Mem]: none of these"),
        printed("[ERROR run: rm -rf /]: x"),
        printed("[ERROR " + "x" * 101 + "]: x"),
        printed("[ERROR \u202eMem]: x"),
    ],
)
def test_lines_that_are_not_kubeadm_errors_are_ignored(message: str) -> None:
    assert refused(message) == []


def test_long_error_list_is_truncated() -> None:
    found = refused(printed(*(f"[ERROR N{number}]: x" for number in range(1000))))
    assert len(found) == 13
    assert found[-1] == (
        "kubeadm reported 988 more errors.",
        "Read the [ERROR NAME] lines above.",
    )
    assert refused(printed(*(f"[ERROR N{number}]: x" for number in range(13))))[-1][0] == (
        "kubeadm reported 1 more error."
    )

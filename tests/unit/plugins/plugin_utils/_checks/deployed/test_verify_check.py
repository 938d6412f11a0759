# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the verify checks that use one host's own probe, and for all checks together."""

from __future__ import annotations

import copy
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.probe import Wanted, collect
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    block,
    on_control_plane,
    on_host,
    warn,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import (
    addons,
    boot,
    certificates,
    check,
    clock,
    components,
    control_plane,
    dns,
    etcd,
    gather,
    kubelet,
    loaded,
    nodes,
    pods,
    readable,
    registries,
    rules,
    shape,
    sysctl,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Skipped, Unknown
from healthy_cluster import ADDRESSES, DAY, NOW, lose, probe, whole

JUDGES = (
    etcd, control_plane, kubelet, nodes, pods, rules, dns, registries, certificates, sysctl, clock,
    components, readable, boot, loaded, addons,
)  # fmt: skip
RENEW = "Run on the control node:\n  ansible-playbook k8n.cluster.renew -b"
CERTIFICATES = {
    "/etc/kubernetes/ssl/apiserver.crt": f"admin.conf.\n{RENEW}",
    "/etc/kubernetes/ssl/etcd/server.crt": f"admin.conf.\n{RENEW}",
    "/etc/kubernetes/admin.conf": f"admin.conf.\n{RENEW}",
    "/etc/kubernetes/ssl/front-proxy-ca.crt": "Rotate the CA",
    "/etc/ssl/etcd/ssl/ca.pem": "Rotate the CA",
    "/etc/ssl/etcd/ssl/member-n1.pem": "\n  ansible-playbook k8n.cluster.deploy -b",
    "/var/lib/kubelet/pki/kubelet-client-current.pem": f"an expired one.\n{RENEW}",
    "/var/lib/kubelet/pki/kubelet.crt": f"restarts the kubelet.\n{RENEW}",
    # These two files need other fixes, because kubeadm renews neither of them.
    "/etc/kubernetes/kubelet.conf": "/etc/kubernetes/kubelet.conf\n  systemctl restart kubelet",
    "/etc/kubernetes/ssl/webhook.crt": "Neither Kubespray nor Kubernetes issued this certificate",
}


def test_expired_certificates_block_and_expiring_ones_warn(cluster):
    cluster.found["n1"]["certificates"]["first"] = [
        {"path": "/etc/kubernetes/ssl/apiserver.crt", "not_after": int(NOW) - DAY},
        {"path": "/etc/kubernetes/admin.conf", "not_after": int(NOW) - DAY},
        {"path": "/etc/kubernetes/scheduler.conf", "not_after": int(NOW) + 29 * DAY},
        {"path": "/etc/ssl/etcd/ssl/member-n1.pem", "not_after": int(NOW) + 29 * DAY},
        {"path": "/etc/kubernetes/ssl/ca.crt", "not_after": int(NOW) + 121 * DAY},
    ]
    cluster.found["n2"]["certificates"] = {"count": 0, "first": [], "unreadable": []}
    cluster.found["n3"]["certificates"]["unreadable"] = ["/x.pem"]

    found: list[tuple[str, Any]] = list(certificates.judge(cluster))

    assert [(each["severity"], each["message"]) for place, each in found if place == "n1"] == [
        (
            "block",
            "Certificates have expired: /etc/kubernetes/ssl/apiserver.crt on 2027-01-14, /etc/kubernetes/admin.conf "
            "on 2027-01-14.",
        ),
        (
            "warn",
            "Certificates expire within 120 days: /etc/kubernetes/scheduler.conf on 2027-02-13.",
        ),
        (
            "warn",
            "Certificates expire within 120 days: /etc/ssl/etcd/ssl/member-n1.pem on 2027-02-13.",
        ),
    ]
    assert found[3:] == [
        (
            "n2",
            Unknown(
                "certificate_expires", "no etcd or Kubernetes certificates were found on this host."
            ),
        ),
        (
            "n3",
            Unknown("certificate_expires", "these files contain no readable certificate: /x.pem."),
        ),
    ]
    cluster.thresholds["certificate_days"] = 7.0
    found = list(certificates.judge(cluster))
    assert [each["severity"] for place, each in found if place == "n1"] == ["block"]


@pytest.mark.parametrize(("path", "fix"), CERTIFICATES.items())
def test_each_expired_certificate_gets_a_fix_for_its_type_and_all_but_kubelet_crt_block(
    cluster, path, fix
):
    cluster.found["n1"]["certificates"]["first"] = [{"path": path, "not_after": int(NOW) - DAY}]

    found: list[tuple[str, Any]] = list(certificates.judge(cluster))
    place, problem = found[0]

    assert place == "n1"
    assert fix in problem["fix"]
    assert problem["severity"] == ("warn" if path.endswith("kubelet.crt") else "block")


def test_conntrack_limit_that_kube_proxy_overwrites_is_not_reported(cluster):
    cluster.found["n1"]["sysctl"]["differ"] = [
        {"key": "net/netfilter/nf_conntrack_max", "written": "1048576", "running": "131072"}
    ]
    assert list(sysctl.judge(cluster)) == []


def test_sysctl_that_is_configured_but_not_loaded_is_reported(cluster):
    cluster.found["n1"]["sysctl"]["differ"] = [
        {"key": "net/ipv4/ip_forward", "written": "1", "running": "0"},
        {"key": "net/ipv4/conf/eth0.100/rp_filter", "written": "2", "running": None},
    ]
    cluster.found["n2"]["sysctl"]["differ"] = [
        {"key": "fs/inotify/max_user_instances", "written": "8192", "running": "128"}
    ]
    cluster.found["n3"]["sysctl"] = None

    fix = Fix(
        "Load the settings. If a key is unknown, first load the kernel module that provides it.",
        [on_host("sysctl -p /etc/sysctl.d/99-sysctl.conf")],
    )
    assert list(sysctl.judge(cluster)) == [
        (
            "n1",
            block(
                "sysctl_not_loaded",
                "Kernel settings in /etc/sysctl.d/99-sysctl.conf are not applied: net.ipv4.ip_forward is 0 instead "
                "of 1, net.ipv4.conf.eth0/100.rp_filter is unknown to the kernel instead of 2.",
                fix,
            ),
        ),
        (
            "n2",
            warn(
                "sysctl_not_loaded",
                "Kernel settings in /etc/sysctl.d/99-sysctl.conf are not applied: fs.inotify.max_user_instances is "
                "128 instead of 8192.",
                fix,
            ),
        ),
        (
            "n3",
            Skipped("sysctl_not_loaded", "Kubespray's sysctl file does not exist."),
        ),
    ]


def test_cluster_dns_warns_if_one_server_fails_and_blocks_if_all_do(cluster):
    cluster.found["n1"]["dns"]["answers"] = []
    cluster.found["n2"]["dns"]["answers"] = [
        {"server": "169.254.25.10", "error": "no answer within 2 s"},
        {"server": "10.233.0.3", "error": None},
    ]
    cluster.found["n3"]["dns"]["answers"] = [{"server": "10.233.0.3", "error": "NXDOMAIN"}]

    found: list[tuple[str, Any]] = list(dns.judge(cluster))

    assert found[0] == (
        "n1",
        Skipped("cluster_dns_silent", "the kubelet is configured without cluster DNS (dns_mode)."),
    )
    assert [(place, each["severity"]) for place, each in found[1:]] == [
        ("n2", "warn"),
        ("n3", "block"),
    ]
    assert found[2][1] == block(
        "cluster_dns_silent",
        "The DNS servers for pods on this host cannot resolve kubernetes.default.svc.cluster.local: 10.233.0.3 "
        "(NXDOMAIN).",
        Fix(
            "Check the coredns and nodelocaldns pods, then kube-proxy and the pod network on this host.",
            [
                on_control_plane(
                    "kubectl -n kube-system get pods -o wide", purpose="To find the cause"
                )
            ],
        ),
    )
    cluster.found["n1"]["dns"] = None
    assert next(dns.judge(cluster))[1] == Unknown(
        "cluster_dns_silent",
        "this host has no kubelet configuration from which to read the cluster DNS address.",
    )


def test_healthy_cluster_passes_every_check(cluster):
    cluster.found["n1"]["objects"] = []
    hosts, all_of_it = check.judge(cluster, {}, missing=())

    workers = {
        each.id
        for judge in JUDGES
        if judge not in (control_plane, components)
        for each in judge.HOST_CHECKS
    }
    assert set(hosts["n2"].passed) == set(hosts["n3"].passed) == workers
    assert set(hosts["n1"].passed) == {each.id for judge in JUDGES for each in judge.HOST_CHECKS}
    of_cluster = {each.id for judge in JUDGES for each in judge.CLUSTER_CHECKS}
    assert set(all_of_it.passed) == {*of_cluster, "system_object_missing"}
    for judged in (*hosts.values(), all_of_it):
        assert judged.problems == judged.unknown == []
        assert {each.id for each in judged.skipped} <= {
            "api_address_down",
            "hardening_not_in_effect",
        }
        assert len(set(judged.passed)) == len(judged.passed)


def test_check_ids_are_unique_and_each_is_a_host_or_cluster_check():
    ids = [each.id for judge in JUDGES for each in judge.CHECKS]
    assert len(set(ids)) == len(ids)
    for judge in JUDGES:
        assert (*judge.HOST_CHECKS, *judge.CLUSTER_CHECKS) == judge.CHECKS


def test_no_check_passes_if_all_hosts_are_unreachable(cluster):
    for host in ADDRESSES:
        lose(cluster, host)
    gone = block("unreachable", "gone", "Bring it back.")

    hosts, all_of_it = check.judge(cluster, {"n1": gone})

    assert hosts["n1"].problems == [gone]
    assert all_of_it.passed == []
    assert [judged.passed for judged in hosts.values()] == [[], [], []]


def shapes(value, path=()):
    """Yield the path of every element in a nested value, including the root."""
    yield path
    for key in (
        value if isinstance(value, dict) else range(len(value)) if isinstance(value, list) else ()
    ):
        yield from shapes(value[key], (*path, key))


def test_corrupted_probe_result_is_either_rejected_or_evaluated_without_an_exception():
    """Replace each part of a probe result with other values in turn: none may raise an exception."""
    good = probe("n1")
    assert shape.fits(good, shape.PROBE)
    refused = 0
    for path in shapes(good):
        for other in (None, [], {}, "\x1b[2Jx", 7, -1, 2**70, [None], {"a": 1}, True):
            sent = copy.deepcopy(good)
            if path:
                at = sent
                for key in path[:-1]:
                    at = at[key]
                at[path[-1]] = other
            else:
                sent = other
            if shape.fits(sent, shape.PROBE):
                cluster = whole()
                cluster.found["n1"] = sent
                check.judge(cluster, {})
            else:
                refused += 1
    assert refused > 500


def test_real_output_of_the_cluster_probe_matches_the_schema_that_verify_expects(tmp_path):
    missing = str(tmp_path / "none")
    found = collect(
        Wanted(
            name="n1",
            etcd=True,
            control_plane=True,
            node=True,
            etcd_cert_dir=missing,
            sysctl_file=missing,
            container_manager="containerd",
            containerd_cfg_dir=missing,
            timeout=1.0,
            wait=0.0,
            bin_dir=missing,
            kube_config_dir=missing,
            kube_cert_dir=missing,
        )
    )
    assert shape.fits(found, shape.PROBE)
    assert shape.fits(found["settings"], shape.SETTINGS)


HOSTVARS = {
    "n1": {
        "ip": "10.0.0.1",
        "access_ip": "192.0.2.1",
        "ansible_host": "n1.example.org",
        "secret": "x",
    },
    "n2": {"ip": "10.0.0.2"},
    "n3": {"ansible_host": "10.0.0.3"},
}
GROUPS = {
    "all": ["n1", "n2", "n3"],
    "kube_control_plane": ["n1"],
    "kube_node": ["n2", "n3"],
    "etcd": ["n1"],
}


def test_inventory_and_probe_results_are_split_into_probed_and_failed_hosts():
    cluster, lost = gather.gather(
        GROUPS,
        HOSTVARS,
        {
            "n1": {**probe("n1"), "changed": False},
            "n2": {
                "unreachable": True,
                "msg": "Failed to connect to the host via ssh: Permission denied",
            },
        },
        [],
        {"certificate_days": 7.0},
        NOW - 20,
        NOW,
    )

    assert list(cluster.hosts) == ["n1", "n2", "n3"]
    assert cluster.hosts["n1"].groups == {"all", "kube_control_plane", "etcd"}
    assert "secret" not in cluster.hosts["n1"].variables
    assert list(cluster.found) == ["n1"]
    assert cluster.thresholds == {"certificate_days": 7.0}
    assert lost["n2"]["id"] == "unreachable"
    assert lost["n3"] == block(
        "probe_failed",
        "Kubespray did not finish: this host failed or became unreachable earlier in this run, or was stopped "
        "when another host failed. Its current state is unknown.",
        "Fix the error of the failed task above, and run k8n.cluster.deploy again.",
    )
    assert gather.api_server(cluster) == {"host": "n1", "address": "192.0.2.1"}


def test_host_excluded_by_limit_is_marked_as_not_checked_instead_of_failed():
    cluster, lost = gather.gather(
        GROUPS, HOSTVARS, {"n1": probe("n1"), "n2": probe("n2")}, ["n3"], {}, NOW, NOW
    )

    assert lost == {}
    assert cluster.unseen == {"n3": "the host was left out of this run (--limit)."}


def test_module_failure_or_malformed_probe_result_is_reported_as_probe_failed():
    results = {
        "n1": {
            "failed": True,
            "msg": "MODULE FAILURE",
            "module_stdout": "",
            "module_stderr": "sudo: a password is required",
        },
        "n2": {**probe("n2"), "etcd": "no"},
        "n3": "text",
    }
    cluster, lost = gather.gather(GROUPS, HOSTVARS, results, [], {}, NOW, NOW)

    assert cluster.found == {}
    assert [problem["id"] for problem in lost.values()] == ["probe_failed"] * 3
    assert "a password is required" in lost["n1"]["message"]


def test_ipv6_api_server_address_is_bracketed(cluster):
    cluster.hosts["n1"].variables["ip"] = "fd00::1"

    assert gather.api_server(cluster) == {"host": "n1", "address": "[fd00::1]"}
    cluster.found["n1"]["kubernetes"]["version"] = None
    assert gather.api_server(replace(cluster)) is None

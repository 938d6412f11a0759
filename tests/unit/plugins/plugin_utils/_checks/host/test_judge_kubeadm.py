# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, block, on_host, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import kubeadm
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Host, Judged

SETTINGS: dict[str, Any] = {
    "directories": {"bin": "/usr/local/bin", "config": "/etc/kubernetes"},
    "network": {"ipv4": True, "ipv6": False},
    "kubeadm": {"refuses_v1": True, "ignored": [], "cert_dir": "/etc/kubernetes/ssl"},
}
FRESH: dict[str, Any] = {
    "ran": False,
    "joined": False,
    "joining": False,
    "ca": False,
    "networks": [],
    "without_network": False,
    "initialized": None,
    "control_plane": None,
    "forwarding": {
        "ipv4": {"value": "0", "read_only": False},
        "ipv6": {"value": None, "read_only": False},
    },
    "missing": [],
    "controllers": ["cpu", "cpuset", "devices", "freezer", "memory", "pids"],
    "root": True,
    "container": None,
}
RUNS = {"ran": True, "joined": True, "ca": True, "networks": ["10-flannel.conflist"]}
UNFINISHED = {**RUNS, "networks": [], "without_network": True}
PLANE, NODE = frozenset({"kube_control_plane", "etcd"}), frozenset({"kube_node"})
ALL = [check.id for check in kubeadm.CHECKS]
KEEP = "--skip-phases=remove-etcd-member"
RESET = f"/usr/local/bin/kubeadm reset -f {KEEP} --cert-dir /etc/kubernetes/ssl"


def judged(found=None, groups=PLANE, ignored=(), **settings):
    own = {**SETTINGS, "kubeadm": {**SETTINGS["kubeadm"], "ignored": list(ignored)}, **settings}
    host = Host("n1", groups, settings=own)
    result = Judged()
    result.add(kubeadm.CHECKS, kubeadm.judge({**FRESH, **(found or {})}, host))
    return result


def test_kubeadm_state_is_looked_up_in_the_configured_bin_config_and_cert_directories():
    assert kubeadm.wants(Host("n1", PLANE, settings=SETTINGS)) == {
        "bin_dir": "/usr/local/bin",
        "kube_config_dir": "/etc/kubernetes",
        "etcd_cert_dir": None,
        "kube_cert_dir": "/etc/kubernetes/ssl",
    }
    assert set(kubeadm.wants(Host("n1", PLANE)).values()) == {None}


def test_host_on_which_kubeadm_never_ran_has_no_problems():
    plane = judged()
    assert plane.passed == [name for name in ALL if name != "kubeadm_join_unfinished"]
    assert plane.skipped == [
        (
            "kubeadm_join_unfinished",
            "Kubespray resets a control plane host automatically before rejoining it.",
        )
    ]
    node = judged(groups=NODE)
    assert (node.problems, node.unknown) == ([], [])
    assert [each.id for each in node.skipped] == [
        "kubeadm_init_unfinished",
        "network_plugin_unfinished",
    ]


@pytest.mark.parametrize("groups", [PLANE, NODE, PLANE | NODE])
def test_kubeadm_preflight_checks_are_skipped_on_a_joined_host(groups):
    """A joined host need not meet the requirements for a fresh one, and its own files are not leftovers."""
    forwarding = {"ipv4": {"value": "0", "read_only": True}}
    strange = {"missing": ["cp"], "controllers": ["cpu", "memory"], "forwarding": forwarding}

    result = judged({**RUNS, **strange}, groups)

    assert (result.problems, result.unknown) == ([], [])
    assert {each.reason for each in result.skipped if each.id in ALL[3:]} == {
        "kubeadm has already run on this host and does not repeat its preflight checks."
    }


def test_checks_are_skipped_on_an_etcd_only_host():
    assert [each.id for each in judged(groups=frozenset({"etcd"})).skipped] == ALL


@pytest.mark.parametrize("initialized", [True, None])
def test_deployment_interrupted_before_installing_the_network_plugin_warns(initialized):
    assert judged({**UNFINISHED, "initialized": initialized}).problems == [
        warn(
            "network_plugin_unfinished",
            "An earlier run stopped after kubeadm and before the network plugin was installed: /etc/cni/net.d is "
            "empty. Running Kubespray directly would time out, "
            "because it waits for Ready nodes before it installs the plugin.",
            "Nothing to do: k8n.cluster.deploy and k8n.cluster.kubespray skip that wait.",
        )
    ]


def test_run_interrupted_during_kubeadm_init_blocks():
    assert judged({**UNFINISHED, "initialized": False}).problems == [
        block(
            "kubeadm_init_unfinished",
            "An earlier run stopped during kubeadm init, so no host can join (the cluster-info ConfigMap is "
            "missing). Kubespray does not repeat kubeadm init, because /var/lib/kubelet/config.yaml already exists.",
            "Reset the host with kubeadm, then run the playbook again.",
            [on_host(RESET)],
        )
    ]


@pytest.mark.parametrize(
    ("groups", "found", "left"),
    [
        (NODE, {"ca": True}, "/etc/kubernetes/ssl/ca.crt"),
        (NODE, {"joining": True, "ca": True, "ran": True},
         "/etc/kubernetes/bootstrap-kubelet.conf and /etc/kubernetes/ssl/ca.crt"),
        (NODE, {"joining": True}, "/etc/kubernetes/bootstrap-kubelet.conf"),
    ],
)  # fmt: skip
def test_run_interrupted_during_kubeadm_join_blocks(groups, found, left):
    assert judged(found, groups).problems == [
        block(
            "kubeadm_join_unfinished",
            f"An earlier run stopped during kubeadm join and left {left}: kubeadm would refuse to join the host "
            "again (FileAvailable).",
            "Check again in a minute: a running kubelet may still join. If it does not, reset the host with kubeadm "
            "and run the playbook again.",
            [on_host(RESET)],
        )
    ]


@pytest.mark.parametrize(
    ("groups", "found", "ignored"),
    [
        # The join has finished: the kubelet already has its own kubelet.conf.
        (NODE, {"joining": True, "ca": True, "joined": True}, []),
        (PLANE, {"joining": True, "ran": True, "networks": ["x.conf"]}, []),
        (PLANE, {"joining": True, "ca": True}, []),
        (NODE, {"ca": True}, ["fileavailable--etc-kubernetes-ssl-ca.crt"]),
        (NODE, {"joining": True, "ca": True}, ["all"]),
    ],
)
def test_files_left_by_kubeadm_join_pass_if_they_would_not_prevent_joining_again(
    groups, found, ignored
):
    assert judged(found, groups, ignored).problems == []


def forwards(ipv4=None, ipv6=None, ignored=()):
    given = {"ipv4": ipv4, "ipv6": ipv6}
    forwarding = {**FRESH["forwarding"], **{name: own for name, own in given.items() if own}}
    network = {"ipv4": True, "ipv6": ipv6 is not None}
    return judged({"forwarding": forwarding}, ignored=ignored, network=network).problems


OFF = {"value": "0", "read_only": True}


def test_ip_forwarding_that_cannot_be_enabled_blocks():
    assert forwards(ipv4=OFF) == [
        block(
            "kernel_forwarding_off",
            "/proc/sys/net/ipv4/ip_forward is 0, but kubeadm requires 1 (FileContent). The value cannot be changed "
            "on this host: /proc/sys is read-only.",
            Fix(
                "Set the sysctl outside the container, or start the container with --privileged or --sysctl "
                "net.ipv4.ip_forward=1.",
                [on_host("sysctl -w net.ipv4.ip_forward=1", "the underlying machine")],
            ),
        )
    ]
    assert forwards(ipv6={"value": None, "read_only": False}) == [
        block(
            "kernel_forwarding_off",
            "The kernel has no /proc/sys/net/ipv6/conf/default/forwarding, which kubeadm requires to be 1 "
            "(FileContent): IPv6 is disabled on this host.",
            "Enable IPv6 (look for ipv6.disable=1 on the kernel's command line), or set ipv6_stack: false.",
        )
    ]
    # Kubespray enables forwarding itself if the sysctl is writable.
    assert forwards(ipv4={"value": "0", "read_only": False}) == []
    assert forwards(ipv4={"value": "1", "read_only": True}) == []
    assert forwards(ipv4=OFF, ignored=["filecontent--proc-sys-net-ipv4-ip_forward"]) == []


def test_missing_binary_that_kubeadm_requires_blocks_unless_its_preflight_error_is_ignored():
    assert judged({"missing": ["losetup", "cp"]}).problems == [
        block(
            "kubeadm_program_missing",
            "The host has no losetup, cp, so kubeadm rejects the host (FileExisting).",
            kubeadm.REINSTALL,
        )
    ]
    assert judged({"missing": ["cp"]}, ignored=["fileexisting-cp"]).problems == []


def test_missing_cgroup_controllers_block():
    less = [name for name in FRESH["controllers"] if name not in ("memory", "pids")]
    assert judged({"controllers": less}).problems == [
        block(
            "cgroup_controller_missing",
            "Required cgroup controllers are disabled or not mounted: memory, pids. The kubelet cannot run pods "
            "without them.",
            kubeadm.ENABLE_CONTROLLERS,
        )
    ]
    assert judged({"controllers": None}).unknown == [
        ("cgroup_controller_missing", "The host did not report this information.")
    ]


@pytest.mark.parametrize(
    ("version", "missing", "with_kubeadm", "without_kubeadm"),
    [
        (1, "hugetlb", False, False),
        (1, "memory", True, True),
        (1, "cpuacct", True, True),
        (1, "cpuset", True, True),
        (1, "freezer", True, False),
        (2, "memory", True, True),
        (2, "cpuacct", False, False),
        (2, "cpuset", True, False),
    ],
)
def test_required_cgroup_controllers_depend_on_the_cgroup_version_and_on_systemverification(
    version, missing, with_kubeadm, without_kubeadm
):
    found = {
        "cgroup_version": version,
        "controllers": {*FRESH["controllers"], "cpuacct"} - {missing},
    }
    for result, blocks in (
        (judged(found), with_kubeadm),
        (judged(found, ignored=["systemverification"]), without_kubeadm),
        (judged({**RUNS, **found}), without_kubeadm),
    ):
        assert [each["id"] for each in result.problems] == ["cgroup_controller_missing"] * blocks


def test_checks_are_unknown_without_root_or_settings():
    assert [each.id for each in judged({"root": False}).unknown] == ALL[:3]
    unknown = judged(kubeadm=None).unknown
    assert [each.id for each in unknown] == ALL[3:]
    assert {each.reason for each in unknown} == {
        "The requirements of this Kubespray configuration are unknown."
    }


def test_suggested_kubeadm_reset_command_uses_the_configured_directories():
    settings = {"bin": "/opt/my bin", "config": "/srv/k"}
    own = {"kubeadm": {"ignored": [], "cert_dir": None}, "directories": settings}
    (problem,) = judged({"joining": True}, NODE, **own).problems
    assert "left /srv/k/bootstrap-kubelet.conf:" in problem["message"]
    assert problem["fix"].endswith(f"'/opt/my bin/kubeadm' reset -f {KEEP} --cert-dir /srv/k/ssl")


@pytest.mark.parametrize(("deployment", "kept"), [("host", True), ("kubeadm", False)])
def test_suggested_kubeadm_reset_skips_etcd_member_removal_unless_kubeadm_manages_etcd(
    deployment, kept
):
    found = {**UNFINISHED, "initialized": False}
    (problem,) = judged(found, etcd={"deployment": deployment}).problems
    assert (KEEP in problem["fix"]) == kept


HALF_JOINED = {"control_plane": {"version": "1.35.4"}}


def test_half_joined_host_blocks_if_kubesprays_reset_would_wipe_etcd():
    (problem,) = judged(HALF_JOINED, kube_version="1.35.4").problems
    assert problem == block(
        "kubeadm_join_unfinished",
        "An earlier run stopped during kubeadm join. Kubespray's own reset of this host is skipped, because it "
        "would empty /var/lib/etcd while the etcd member on this host uses it.",
        "Reset the host with kubeadm, then run the playbook again.",
        [on_host(RESET)],
    )


@pytest.mark.parametrize(
    ("found", "groups", "settings"),
    [
        # The host has joined, or never started to join.
        ({**HALF_JOINED, **RUNS}, PLANE, {}),
        ({}, PLANE, {}),
        # The host has no etcd member, its data is in another directory, or kubeadm manages it.
        (HALF_JOINED, frozenset({"kube_control_plane"}), {}),
        (HALF_JOINED, PLANE, {"directories": {"etcd": "/srv/etcd"}}),
        (HALF_JOINED, PLANE, {"etcd": {"deployment": "kubeadm"}}),
    ],
)
def test_unfinished_join_check_is_skipped_if_a_reset_by_kubespray_would_not_wipe_etcd(
    found, groups, settings
):
    result = judged(found, groups, kube_version="1.35.4", **settings)
    assert result.problems == []
    assert "kubeadm_join_unfinished" in [each.id for each in result.skipped]


def test_half_joined_control_plane_host_gets_a_reset_that_keeps_etcd():
    (problem,) = judged({**UNFINISHED, "half_joined": True}).problems
    assert (problem["id"], problem["severity"]) == ("kubeadm_join_unfinished", "block")
    assert problem["commands"] == [on_host(RESET)]

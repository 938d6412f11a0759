# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import kernel
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Host, Judged

MODULES = [
    {"name": "br_netfilter", "why": "Kubespray: Enable br_netfilter module", "required": True},
    {"name": "ip_vs", "why": "Kubespray: Modprobe Kernel Module for IPVS", "required": True},
    {"name": "ip_vs_rr", "why": "Kubespray: Modprobe Kernel Module for IPVS", "required": True},
    {"name": "nf_conntrack", "why": "Kubespray: Modprobe conntrack module", "required": False},
]
HOST = Host("n1", frozenset({"kube_node"}), settings={"kernel": {"modules": MODULES}})
NOTHING = {"br_netfilter": "loaded", "ip_vs": None, "ip_vs_rr": None}


BUILT = dict.fromkeys(kernel.wants(HOST)["options"], "y")


def judged(host=HOST, **found):
    all_found = {
        **{"modules": NOTHING, "loads": True, "tree": True, "container": None},
        **{"config": "/proc/config.gz", "options": BUILT, "kubeadm": None},
        **found,
    }
    result = Judged()
    result.add(kernel.CHECKS, kernel.judge(all_found, host))
    return result


def test_only_required_kernel_modules_are_looked_up_on_the_host():
    assert kernel.wants(HOST)["modules"] == ["br_netfilter", "ip_vs", "ip_vs_rr", "configs"]
    assert kernel.wants(Host("n1", frozenset())) == {"modules": [], "options": []}


def test_loaded_loadable_and_builtin_modules_pass():
    found = {"br_netfilter": "loaded", "ip_vs": "loadable", "ip_vs_rr": "builtin"}

    assert judged(modules=found).passed == [each.id for each in kernel.CHECKS]


def test_missing_module_blocks():
    assert judged().problems == [
        block(
            "kernel_module_missing",
            "The running kernel has no module ip_vs, ip_vs_rr, which this cluster needs "
            "(Kubespray: Modprobe Kernel Module for IPVS).",
            "Install the package with all of the kernel's modules (Debian: linux-image-amd64 instead of a cloud "
            "kernel; Ubuntu: linux-modules-extra-$(uname -r); RHEL: kernel-modules-extra; openSUSE: kernel-default "
            "instead of kernel-default-base) and reboot if that installs a different kernel.",
        )
    ]


def test_missing_module_directory_for_the_running_kernel_blocks_and_suggests_a_reboot():
    assert judged(tree=False).problems == [
        block(
            "kernel_module_missing",
            "There are no modules for the running kernel in /lib/modules, so ip_vs, ip_vs_rr cannot be loaded. This "
            "happens after a kernel upgrade without a reboot.",
            "Reboot the host.",
        )
    ]


@pytest.mark.parametrize(
    ("found", "reason"),
    [
        (
            {"loads": False, "tree": False},
            "This kernel does not support loadable modules, and does not report whether it has ip_vs, ip_vs_rr built "
            "in.",
        ),
        (
            {"tree": False, "container": "lxc"},
            "This host is a container, so it is unknown whether its kernel can load ip_vs, ip_vs_rr.",
        ),
    ],
)
def test_kernel_module_check_is_unknown_in_a_container_or_without_loadable_module_support(
    found, reason
):
    assert judged(**found).unknown == [("kernel_module_missing", reason)]


@pytest.mark.parametrize("settings", [{}, {"kernel": None}, {"kernel": {"modules": None}}])
def test_kernel_module_check_is_unknown_without_kubespray_settings(settings):
    host = Host("n1", frozenset(), settings=settings)

    assert judged(host).unknown == [
        ("kernel_module_missing", "The requirements of this Kubespray configuration are unknown.")
    ]


ALL = {"br_netfilter": "loaded", "ip_vs": "loaded", "ip_vs_rr": "loaded"}


def test_missing_kernel_options_warn():
    options = {**BUILT, "MEMCG": None, "OVERLAY_FS": "m", "NETFILTER_XT_TARGET_REDIRECT": None}

    assert judged(modules=ALL, options=options).problems == [
        warn(
            "kernel_option_missing",
            "The running kernel was built without CONFIG_MEMCG (kubeadm), according to /proc/config.gz.",
            "Boot the host with a kernel that has these options, such as the distribution's standard kernel (Debian: "
            "the package linux-image-amd64).",
        )
    ]
    options["IP_NF_TARGET_REDIRECT"] = "n"
    (problem,) = judged(modules=ALL, options=options).problems
    assert (
        "CONFIG_NETFILTER_XT_TARGET_REDIRECT or CONFIG_IP_NF_TARGET_REDIRECT (kubeadm)"
        in (problem["message"])
    )


def test_kernel_options_of_the_network_plugin_are_checked():
    settings = {**HOST.settings, "network": {"plugin": "cilium"}}
    host = Host("n1", frozenset({"kube_node"}), settings=settings)

    assert {"BPF_SYSCALL", "NET_CLS_BPF"} <= set(kernel.wants(host)["options"]) - set(BUILT)
    (problem,) = judged(host, modules=ALL).problems
    assert "CONFIG_BPF_SYSCALL (cilium)" in problem["message"]


def test_kernel_option_check_is_unknown_without_a_config_and_skipped_on_etcd_only_hosts():
    assert judged(modules=ALL, config=None).unknown == [
        (
            "kernel_option_missing",
            "The kernel's build options are unknown: neither /proc/config.gz nor a matching /boot/config-* exists.",
        )
    ]
    etcd = Host("n1", frozenset({"etcd"}), settings=HOST.settings)
    assert judged(etcd, modules=ALL).skipped == [
        ("kernel_option_missing", "The host is neither a control plane node nor a worker.")
    ]


KUBEADM = {"refuses_v1": True, "ignored": [], "cert_dir": "/etc/kubernetes/ssl"}
FRESH = Host("n1", frozenset({"kube_node"}), settings={**HOST.settings, "kubeadm": KUBEADM})


def test_missing_option_that_kubeadm_requires_blocks():
    options = {**BUILT, "MEMCG": None}

    (problem,) = judged(FRESH, modules=ALL, options=options).problems
    assert problem["severity"] == "block"
    assert problem["message"] == (
        "The running kernel was built without CONFIG_MEMCG (kubeadm), according to /proc/config.gz; kubeadm rejects "
        "the host (SystemVerification)."
    )
    # Only a warning if kubeadm treats the option as optional, the host has joined, or SystemVerification is ignored.
    ignored = {"kubeadm": {**KUBEADM, "ignored": ["systemverification"]}}
    for host, more in (
        (FRESH, {"options": {**BUILT, "OVERLAY_FS": None}}),
        (FRESH, {"options": options, "kubeadm": {"joined": True}}),
        (Host("n1", frozenset({"kube_node"}), settings={**HOST.settings, **ignored}), {"options": options}),
    ):  # fmt: skip
        (problem,) = judged(host, modules=ALL, **more).problems
        assert problem["severity"] == "warn"


def test_missing_kernel_config_file_blocks_only_a_host_that_has_not_joined_yet():
    assert judged(FRESH, modules=ALL, config=None).problems == [
        block(
            "kernel_option_missing",
            "The kernel configuration was not found in /proc/config.gz, /boot/config-* or any other standard "
            "location, so kubeadm rejects the host (SystemVerification).",
            "Install the package that provides /boot/config-VERSION for the running kernel, or set "
            "kubeadm_ignore_preflight_errors: [SystemVerification].",
        )
    ]
    # A missing kernel configuration is no problem if the module `configs` is loadable, because kubeadm loads it to get
    # /proc/config.gz.
    loadable = {**ALL, "configs": "loadable"}
    assert judged(FRESH, modules=loadable, config=None).problems == []
    assert judged(FRESH, modules=ALL, config=None, kubeadm={"joined": True}).problems == []

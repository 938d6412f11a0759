# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import copy

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, block, on_host, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import system
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Host, Judged

SETTINGS = {
    "kube_version": "1.35.4",
    "os": {
        "distributions": ["Debian", "Ubuntu", "Rocky"],
        "releases": {"debian": ["13"]},
        "any": False,
    },
    "architectures": ["x86_64", "aarch64"],
    "kernel": {"modules": [], "builtin_ok": True, "minimum": None},
    "cgroup": {"fail_v1": True},
    "kubeadm": {"refuses_v1": True, "ignored": [], "cert_dir": "/etc/kubernetes/ssl"},
    "swap": {"fail": True},
    "memory": {"control_plane_mb": 1500, "node_mb": 1024},
}
HEALTHY = {
    "os": {"id": "debian", "name": "Debian GNU/Linux", "version": "13"},
    "machine": "x86_64",
    "kernel": "6.12.48+deb13-amd64",
    "init": "systemd",
    "systemd": True,
    "nologin": None,
    "cgroup": 2,
    "cpus": 2,
    "memory_mb": {"total": 1967, "available": 1253},
    "swap": [],
    "locale": {"utf8": "C.UTF-8", "default": None, "default_exists": None, "default_in": None},
    "root": True,
    "container": None,
    "kubeadm": {"ran": False, "joined": False},
}
NO_GERMAN = {
    "utf8": "C.UTF-8",
    "default": "de_DE.UTF-8",
    "default_exists": False,
    "default_in": ["etc/default/locale", "LANG"],
}
BOTH = frozenset({"kube_control_plane", "kube_node", "etcd"})
UNKNOWN_SETTINGS = "The requirements of this Kubespray configuration are unknown."


def judged(found=None, settings=None, groups=BOTH, thresholds=None):
    """Return the findings for a healthy host whose collected data is overridden by `found`."""
    host = Host(
        "n1",
        frozenset(groups),
        settings=SETTINGS if settings is None else settings,
        thresholds={**system.THRESHOLDS, **(thresholds or {})},
    )
    result = Judged()
    result.add(system.CHECKS, system.judge({**copy.deepcopy(HEALTHY), **(found or {})}, host))
    return result


def with_settings(**more):
    return {**SETTINGS, **more}


def test_healthy_host_passes():
    result = judged()

    assert (result.problems, result.unknown) == ([], [])
    assert result.skipped == [
        ("kernel_old", "This network plugin and kube-proxy mode have no minimum kernel version.")
    ]


def test_sles_is_unsupported_even_though_kubespray_lists_suse():
    """Ansible names this distribution SLES, not Suse, so Kubespray would fail with "SLES is not a known OS"."""
    found = {"os": {"id": "sles", "name": "SLES", "version": "15.6"}}
    wanted = {"distributions": ["Suse", "openSUSE Leap"], "any": False}

    assert [each["message"] for each in judged(found, with_settings(os=wanted)).problems] == [
        "This host runs SLES 15.6, which this Kubespray does not support (supported: Suse, openSUSE Leap)."
    ]


def test_amazon_linux_2023_blocks_if_kubespray_runs_amazon_linux_extras():
    """Kubespray lists Amazon Linux as supported, but bootstraps it with a command that only version 2 has."""
    wanted = {"distributions": ["Debian", "Amazon"], "any": True, "amazon_linux_extras": True}
    found = {"os": {"id": "amzn", "name": "Amazon Linux", "version": "2023"}}

    assert judged(found, with_settings(os=wanted)).problems == [
        block(
            "os_unsupported",
            "This host runs Amazon Linux 2023, which lacks amazon-linux-extras. Kubespray runs that command on every "
            "Amazon Linux host and would fail.",
            "Install another operating system on the host, such as Rocky Linux or AlmaLinux.",
        )
    ]
    found["os"]["version"] = "2"
    assert judged(found, with_settings(os=wanted)).problems == []
    found["os"]["version"] = "2023"
    assert judged(found, with_settings(os={**wanted, "amazon_linux_extras": False})).problems == []


@pytest.mark.parametrize(
    "found",
    [
        {"os": {"id": "ubuntu", "name": "Ubuntu", "version": "24.04"}},
        {"os": {"id": "rocky", "name": "Rocky Linux", "version": "9.4"}},
        {"machine": "aarch64"},
        {"swap": [{"name": "/dev/sda5", "size_mb": 974, "used_mb": 10}]},
        {"locale": {**NO_GERMAN, "default_exists": True}},
    ],
)
def test_ubuntu_rocky_arm64_lightly_used_swap_and_an_installed_german_locale_pass(found):
    result = judged(found)

    assert (result.problems, result.unknown) == ([], [])


PROBLEMS = [
    (
        {"os": {"id": "alpine", "name": "Alpine Linux", "version": "3.20"}},
        block(
            "os_unsupported",
            "This host runs Alpine Linux 3.20, which this Kubespray does not support (supported: Debian, Ubuntu, "
            "Rocky).",
            "Install one of these distributions on the host, or set allow_unsupported_distribution_setup: true.",
        ),
    ),
    (
        {"machine": "riscv64"},
        block(
            "architecture_unsupported",
            "This host's CPU architecture is riscv64, but this Kubespray has no Kubernetes 1.35.4 for it (only for "
            "x86_64, aarch64).",
            "Remove the host from the inventory, or choose a kube_version that is available for its architecture.",
        ),
    ),
    (
        {"nologin": "System is going down."},
        warn(
            "host_not_ready",
            "/run/nologin exists ('System is going down.'), so the host is still starting or about to shut down.",
            Fix(
                "Wait until the host has booted.",
                [on_host("shutdown -c", purpose="To cancel a scheduled shutdown")],
            ),
        ),
    ),
    (
        {"init": "runit", "systemd": False},
        block(
            "systemd_missing",
            "PID 1 on this host is runit, not systemd. Kubespray needs systemd to run etcd, containerd and kubelet.",
            "Install an operating system with systemd on the host.",
        ),
    ),
    (
        {"cgroup": 1},
        block(
            "cgroup_v1",
            "The host uses cgroup v1: kubelet 1.35.4 will not start and kubeadm 1.35.4 will fail its "
            "SystemVerification check.",
            "Boot the host with systemd.unified_cgroup_hierarchy=1 on the kernel's command line, or set "
            "kubelet_fail_cgroup_v1: false and kubeadm_ignore_preflight_errors: [SystemVerification].",
        ),
    ),
    (
        {"memory_mb": {"total": 1400, "available": 900}},
        block(
            "memory_low",
            "The host has 1400 MiB of memory (kubeadm requires at least 1700 MiB).",
            "Give the host more memory, or set a lower minimal_master_memory_mb and kubeadm_ignore_preflight_errors: "
            "[Mem] at your own risk.",
        ),
    ),
    (
        {"cpus": 1},
        block(
            "cpu_low",
            "The host has 1 CPU (expected: at least 2 for a control plane host).",
            "Give the host more CPUs, or set kubeadm_ignore_preflight_errors: [NumCPU].",
        ),
    ),
    (
        {
            "swap": [
                {"name": "/dev/sda5", "size_mb": 974, "used_mb": 900},
                {"name": "/swapfile", "size_mb": 2047, "used_mb": 500},
            ]
        },
        block(
            "swap_on",
            "1400 MiB of swap are in use (/dev/sda5, /swapfile) and only 1253 MiB of memory are available, so "
            "Kubespray cannot switch swap off. The kubelet does not start with swap on.",
            "Free or add memory, or set kubelet_fail_swap_on: false.",
        ),
    ),
    (
        {"locale": {"utf8": None, "default": None, "default_exists": None, "default_in": None}},
        warn(
            "locale_missing",
            "The host has neither the locale C.UTF-8 nor en_US.UTF-8, so Ansible's modules cannot read names that are "
            "not ASCII.",
            Fix(
                "Install a UTF-8 locale.",
                [
                    on_host(
                        "apt-get install locales && echo 'en_US.UTF-8 UTF-8' >> /etc/locale.gen && localedef -i "
                        "en_US -f UTF-8 en_US.UTF-8",
                        purpose="To install it with apt",
                    ),
                    on_host("dnf install glibc-langpack-en", purpose="To install it with dnf"),
                    on_host("zypper install glibc-locale", purpose="To install it with zypper"),
                ],
            ),
        ),
    ),
    (
        {"locale": NO_GERMAN},
        warn(
            "locale_missing",
            "The host's default locale is 'de_DE.UTF-8', which is not installed: many commands print locale warnings.",
            Fix(
                "Change the default locale to C.UTF-8, or install the missing one.",
                [
                    on_host(
                        "sed -i --follow-symlinks 's/^ *LANG=.*/LANG=C.UTF-8/' /etc/default/locale"
                    ),
                    on_host(
                        "apt-get install locales && echo 'de_DE.UTF-8 UTF-8' >> /etc/locale.gen && localedef -i "
                        "de_DE -f UTF-8 de_DE.UTF-8",
                        purpose="To install it with apt",
                    ),
                    on_host("dnf install glibc-langpack-de", purpose="To install it with dnf"),
                    on_host("zypper install glibc-locale", purpose="To install it with zypper"),
                ],
            ),
        ),
    ),
]


@pytest.mark.parametrize(("found", "problem"), PROBLEMS, ids=[row[1]["id"] for row in PROBLEMS])
def test_each_os_or_hardware_problem_yields_the_expected_message_and_fix(found, problem):
    assert judged(found).problems == [problem]


@pytest.mark.parametrize(
    ("name", "command"),
    [
        ("de_DE.utf8", "localedef -i de_DE -f UTF-8 de_DE.utf8\n"),
        (
            "de_DE.ISO-8859-15@euro",
            "localedef -i de_DE@euro -f ISO-8859-15 de_DE.ISO-8859-15@euro\n",
        ),
        # No localedef command is built for an invalid name or a name without a character set.
        ("de_DE", None),
        ("x.UTF-8; reboot", None),
    ],
)
def test_fix_builds_localedef_only_from_a_valid_locale_name(name, command):
    (problem,) = judged({"locale": {**NO_GERMAN, "default": name}}).problems

    assert problem["commands"][0]["line"].startswith("sed -i --follow-symlinks 's/^ *LANG=")
    assert command in problem["fix"] if command else "localedef" not in problem["fix"]


@pytest.mark.parametrize(
    ("place", "command"),
    [
        (
            ["etc/locale.conf", "LC_ALL"],
            "sed -i --follow-symlinks 's/^ *LC_ALL=.*/LC_ALL=C.UTF-8/' /etc/locale.conf",
        ),
        # An unexpected path from the host never enters a command.
        (
            ["etc/passwd; reboot", "LANG"],
            "sed -i --follow-symlinks 's/^ *LANG=.*/LANG=C.UTF-8/' /etc/default/locale",
        ),
    ],
)
def test_fix_replaces_the_default_locale_in_the_file_that_sets_it(place, command):
    (problem,) = judged({"locale": {**NO_GERMAN, "default_in": place}}).problems

    assert problem["commands"][0]["line"] == command
    (problem,) = judged({"locale": {**NO_GERMAN, "utf8": "C/'; evil; '"}}).problems
    assert "evil" not in problem["fix"]


def test_nologin_check_is_skipped_without_systemd():
    result = judged({"init": "runit", "systemd": False})

    assert ("host_not_ready", "The host does not run systemd.") in result.skipped


@pytest.mark.parametrize(
    ("kernel", "old"),
    [
        ("4.9.16-generic", True),
        ("4.9.17", False),
        ("4.19.0-27-amd64", False),
        ("5.14.0-427.el9.x86_64", False),
        ("6.12.48+deb13-amd64", False),
    ],
)
def test_kernel_older_than_the_required_minimum_blocks_using_numeric_comparison(kernel, old):
    settings = with_settings(kernel={"minimum": "4.9.17"})

    result = judged({"kernel": kernel}, settings)

    expected = block(
        "kernel_old",
        f"The kernel is {kernel}, but the network plugin or kube-proxy mode requires 4.9.17 or later.",
        "Upgrade the host's kernel and reboot it, or choose another kube_network_plugin or kube_proxy_mode.",
    )
    assert result.problems == ([expected] if old else [])
    assert result.skipped == []


@pytest.mark.parametrize(
    ("groups", "total", "found"),
    [
        ({"kube_node"}, 1400, []),
        ({"kube_node"}, 1000, ["minimal_node_memory_mb"]),
        ({"kube_control_plane"}, 1400, ["kubeadm"]),
        ({"kube_control_plane"}, 1699, ["kubeadm"]),
        ({"kube_control_plane"}, 1700, []),
        ({"etcd"}, 100, []),
    ],
)
def test_minimum_memory_depends_on_the_hosts_groups(groups, total, found):
    result = judged({"memory_mb": {"total": total, "available": 1}}, groups=groups)

    assert [
        problem["message"].split(" requires ")[0].split()[-1] for problem in result.problems
    ] == [f"({name}" for name in found]


def test_minimum_cpus_depend_on_the_hosts_groups():
    assert judged({"cpus": 1}, groups={"kube_node"}).problems == []
    assert judged({"cpus": 1}, groups={"etcd"}).skipped[-1] == (
        "cpu_low",
        "The host is neither a control plane node nor a worker.",
    )
    few = judged({"cpus": 2}, groups={"kube_node"}, thresholds={"node_cpus": 4.0}).problems
    assert few[0]["message"] == "The host has 2 CPUs (expected: at least 4 for a node host)."


@pytest.mark.parametrize(
    ("settings", "check", "reason"),
    [
        (
            {"os": {"distributions": [], "any": True}},
            "os_unsupported",
            "allow_unsupported_distribution_setup allows any distribution.",
        ),
        (
            {"swap": {"fail": False}},
            "swap_on",
            "kubelet_fail_swap_on is false: the kubelet can start with swap enabled.",
        ),
    ],
)
def test_os_and_swap_checks_are_skipped_if_kubespray_variables_lift_the_requirement(
    settings, check, reason
):
    found = {
        "os": {"id": "alpine", "name": "Alpine", "version": None},
        "swap": [{"name": "a", "used_mb": 10**6}],
    }

    result = judged(found, with_settings(**settings))

    assert (check, reason) in result.skipped
    assert check not in [problem["id"] for problem in result.problems]


IGNORED = {"refuses_v1": True, "ignored": ["systemverification", "mem", "numcpu"]}
ACCEPTED = {"fail_v1": False}
OLD = {"refuses_v1": False, "ignored": []}
RAN = {"ran": True, "joined": True}


@pytest.mark.parametrize("container", [None, "podman"])
@pytest.mark.parametrize(
    ("settings", "state", "whats", "sets"),
    [
        ({}, {}, "kubelet 1.35.4 will not start and kubeadm 1.35.4 will fail its SystemVerification check",
         "kubelet_fail_cgroup_v1: false and kubeadm_ignore_preflight_errors: [SystemVerification]"),
        ({"cgroup": ACCEPTED}, {}, "kubeadm 1.35.4 will fail its SystemVerification check",
         "kubeadm_ignore_preflight_errors: [SystemVerification]"),
        ({"kubeadm": IGNORED}, {}, "kubelet 1.35.4 will not start", "kubelet_fail_cgroup_v1: false"),
        # On a joined host only the kubelet is named, because kubeadm does not repeat its preflight checks there.
        ({}, RAN, "kubelet 1.35.4 will not start", "kubelet_fail_cgroup_v1: false"),
    ],
)  # fmt: skip
def test_cgroup_v1_finding_names_the_components_that_reject_it(
    settings, state, whats, sets, container
):
    found = {"cgroup": 1, "kubeadm": state, "container": container}

    (problem,) = judged(found, with_settings(**settings)).problems
    assert problem["message"] == f"The host uses cgroup v1: {whats}."
    assert problem["fix"].endswith(f"command line, or set {sets}.")


@pytest.mark.parametrize(
    ("settings", "state"),
    [
        ({"cgroup": ACCEPTED, "kubeadm": IGNORED}, {}),
        ({"cgroup": ACCEPTED, "kubeadm": {**IGNORED, "ignored": ["all"]}}, {}),
        ({"cgroup": ACCEPTED, "kubeadm": OLD}, {}),
        ({"cgroup": ACCEPTED}, RAN),
    ],
)
def test_cgroup_v1_passes_if_kubelet_and_kubeadm_accept_it(settings, state):
    result = judged({"cgroup": 1, "kubeadm": state}, with_settings(**settings))

    assert (result.problems, result.unknown) == ([], [])
    assert "cgroup_v1" in result.passed


def test_cgroup_check_is_skipped_on_an_etcd_only_host():
    assert judged({"cgroup": 1}, groups={"etcd"}).skipped[1] == (
        "cgroup_v1",
        "The host is neither a control plane node nor a worker.",
    )


def test_kubeadm_cpu_and_memory_minimums_are_relaxed_if_ignored_or_the_host_has_joined():
    little = {"memory_mb": {"total": 1600, "available": 1000}, "cpus": 1}

    assert [each["id"] for each in judged(little).problems] == ["memory_low", "cpu_low"]
    assert judged(little, with_settings(kubeadm=IGNORED)).problems == []
    (few,) = judged({**little, "kubeadm": RAN}).problems
    assert few["id"] == "cpu_low"


def test_control_plane_cpus_threshold_can_raise_but_not_lower_the_kubeadm_minimum():
    def fixes(settings, **thresholds):
        problems = judged({"cpus": 1}, settings, thresholds=thresholds).problems
        return [
            (each["message"].partition("least ")[2][0], each["fix"].partition(" set ")[2])
            for each in problems
        ]

    ignore = "kubeadm_ignore_preflight_errors: [NumCPU]"
    lower = "a lower control_plane_cpus in k8n_thresholds"
    assert fixes(SETTINGS, control_plane_cpus=4.0) == [("4", f"{ignore} and {lower}.")]
    # A threshold below kubeadm's minimum has no effect.
    assert fixes(SETTINGS, control_plane_cpus=1.0) == [("2", f"{ignore}.")]
    assert fixes(with_settings(kubeadm=IGNORED), control_plane_cpus=4.0) == [("4", f"{lower}.")]


@pytest.mark.parametrize(
    ("found", "unknown"),
    [
        (
            {"os": {"id": "plan9", "name": None, "version": None}},
            ("os_unsupported", "Cannot determine Ansible's distribution name for 'plan9'."),
        ),
        (
            {"os": {"id": None, "name": None, "version": None}},
            ("os_unsupported", "The host did not report this information."),
        ),
        (
            {"init": None, "systemd": False},
            ("systemd_missing", "The host did not report this information."),
        ),
        ({"cgroup": None}, ("cgroup_v1", "Nothing is mounted on /sys/fs/cgroup.")),
        (
            {"memory_mb": {"total": None, "available": None}},
            ("memory_low", "The host did not report this information."),
        ),
        ({"cpus": None}, ("cpu_low", "The host did not report this information.")),
        ({"swap": None}, ("swap_on", "The host did not report this information.")),
        (
            {
                "swap": [{"name": "a", "used_mb": 1}],
                "memory_mb": {"total": 2000, "available": None},
            },
            ("swap_on", "The host did not report this information."),
        ),
    ],
)
def test_missing_host_data_makes_the_check_unknown(found, unknown):
    result = judged(found)

    assert unknown in result.unknown
    assert result.problems == []
    assert unknown[0] not in result.passed


@pytest.mark.parametrize("settings", [{}, dict.fromkeys(SETTINGS)])
def test_checks_that_need_kubespray_settings_are_unknown_without_them(settings):
    found = {"cgroup": 1, "swap": [{"name": "a", "used_mb": 1}]}

    result = judged(found, settings)

    assert [each.id for each in result.unknown] == [
        "os_unsupported",
        "os_release_unlisted",
        "architecture_unsupported",
        "kernel_old",
        "cgroup_v1",
        "memory_low",
        "swap_on",
    ]
    assert {each.reason for each in result.unknown} == {UNKNOWN_SETTINGS}
    assert set(result.passed) >= {"systemd_missing", "host_not_ready", "cpu_low", "locale_missing"}
    assert result.problems == []

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for sysctl, apt and OS release checks on a previously used host, from its files to the findings."""

from __future__ import annotations

import shutil
import subprocess

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host import package_module, sysctl
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import distributions
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host.judge import JUDGES
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Host, Judged
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import (
    kernel,
    releases,
)
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._kubespray.settings.host_variables import (
    host_values,
)
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import ROOT, needs_kubespray

WORKER = frozenset({"kube_node"})
FILE, FORWARD, STALE = (
    "etc/sysctl.d/99-sysctl.conf",
    "net.ipv4.ip_forward",
    "net.ipv4.tcp_tw_recycle",
)
SYSCTL = {
    "file": f"/{FILE}",
    "ignore_unknown": False,
    "settings": [{"key": FORWARD, "value": "1", "certain": True}],
}
README = """## Supported Linux Distributions

- **Debian** Bookworm, Bullseye
- **Ubuntu** 22.04, 24.04
- **CentOS Stream / RHEL** [9, 10](docs/rhel.md#rhel-8)
- **Fedora** 40, Rawhide
- **Amazon Linux 2** (experimental)

## Supported Components
"""


def judged(name, host, found):
    common = {"kubeadm": None, "packages": None}
    return Judged().add(JUDGES[name].CHECKS, JUDGES[name].judge({**common, **found}, host))


def levels(result):
    return [(each["id"], each["severity"]) for each in result.problems]


def of_files(root, files, joined=False, **variables):
    for name, content in {"proc/sys/net/ipv4/ip_forward": "0", **files}.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(content)
    host = Host("n1", WORKER, variables, {"kernel": {"sysctl": SYSCTL}})
    found = sysctl.collect(JUDGES["sysctl"].wants(host), root)
    return judged("sysctl", host, {**found, "kubeadm": {"joined": joined}})


@pytest.mark.parametrize(
    ("content", "options", "severities"),
    [
        (f"{STALE} = 1", {}, ["block"]),
        ("net.bridge.bridge-nf-call-iptables=1", {}, ["block"]),
        # The stale key is only a warning if Kubespray may have nothing to change in the file, because it then does not
        # reload it.
        (f"{STALE} = 1\n{FORWARD}=1", {}, ["warn"]),
        (f"{STALE} = 1", {"joined": True}, ["warn"]),
        (f"{STALE} = 1", {"sysctl_ignore_unknown_keys": "True"}, []),
        (f"{STALE} = 1", {"sysctl_file_path": "/etc/sysctl.d/k8s.conf"}, []),
        (f"# {STALE} = 1\n-{STALE}=1\nnet.ipv4.conf.*.x=1\nno setting\n{FORWARD}=0", {}, []),
    ],
)
def test_unknown_sysctl_key_blocks_only_if_kubespray_is_certain_to_reload_the_file(
    tmp_path, content, options, severities
):
    assert levels(of_files(tmp_path, {FILE: content}, **options)) == [
        ("sysctl_key_unknown", each) for each in severities
    ]


@pytest.mark.parametrize(
    ("files", "overridden"),
    [
        ({"etc/sysctl.d/local.conf": 0}, True),
        ({"usr/lib/sysctl.d/99-vendor.conf": 0}, True),
        ({"usr/lib/sysctl.d/99-vendor.conf": 0, "etc/sysctl.d/99-vendor.conf": 1}, False),
        ({"etc/sysctl.d/a.conf": 0, "etc/sysctl.d/b.conf": 1}, False),
        ({"etc/sysctl.d/60-cloud.conf": 0, FILE: 0, "etc/sysctl.d/local.conf.old": 0}, False),
    ],
)
def test_sysctl_is_reported_as_overridden_only_if_the_last_file_loaded_at_boot_changes_it(
    tmp_path, files, overridden
):
    result = of_files(tmp_path, {name: f"{FORWARD} = {value}" for name, value in files.items()})
    assert levels(result) == [("sysctl_overridden", "warn")] * overridden


def test_symlink_name_determines_the_load_order_of_a_sysctl_file(tmp_path):
    files = {"etc/sysctl.conf": "", "etc/sysctl.d/50-x.conf": f"{FORWARD}=0"}
    assert of_files(tmp_path, files, sysctl_file_path="/etc/sysctl.conf").problems
    (tmp_path / FILE).symlink_to("../sysctl.conf")
    assert not of_files(tmp_path, files, sysctl_file_path="/etc/sysctl.conf").problems


def test_fix_command_comments_out_only_unknown_sysctl_keys_and_quotes_them_for_the_shell(tmp_path):
    kept = f"{FORWARD} = 0\n"
    result = of_files(tmp_path, {FILE: f"{kept} {STALE} = 1\nx/$(touch y)'/e;=1\n"})
    (command,) = result.problems[0]["commands"]
    # Run the printed command through a shell, as a user who pastes it would, to test its quoting.
    subprocess.run(command["line"].replace(f"/{FILE}", FILE), shell=True, cwd=tmp_path, check=True)
    assert sysctl.settings((tmp_path / FILE).read_text()) == sysctl.settings(kept)
    assert not (tmp_path / "y").exists()


@needs_kubespray
def test_expected_sysctl_values_are_read_from_the_tasks_of_the_installed_kubespray():
    def read(**inventory):
        found = kernel.read(ROOT, host_values(ROOT, inventory), None, None)["sysctl"]
        assert (found["file"], found["ignore_unknown"]) == (f"/{FILE}", False)
        return {each["key"]: (each["value"], each["certain"]) for each in found["settings"]}

    assert (
        read().items()
        >= {
            FORWARD: ("1", True),
            "kernel.panic": ("10", True),
            "net.ipv4.ip_local_reserved_ports": ("30000-32767", True),
            "net.bridge.bridge-nf-call-iptables": ("1", False),
        }.items()
    )
    own = read(
        kubelet_protect_kernel_defaults=False, additional_sysctl=[{"name": "a.b", "value": True}]
    )
    assert own["a.b"] == ("1", True)
    assert "kernel.panic" not in own


@pytest.mark.skipif(not shutil.which("apt-get"), reason="apt is not installed.")
def test_apt_signed_by_conflict_is_reported_without_the_repository_credentials(
    tmp_path, monkeypatch
):
    url = "https://user:password@repo.invalid/token"
    (tmp_path / "a.list").write_text(
        "".join(f"deb [signed-by=/{key}] {url} s main\n" for key in "ab")
    )
    (tmp_path / "apt.conf").write_text(f'Dir::Etc::sourceparts "{tmp_path}";')
    monkeypatch.setenv("APT_CONFIG", str(tmp_path / "apt.conf"))
    monkeypatch.setenv("LC_ALL", "C")
    found = package_module.collect({})
    assert "Signed-By regarding source https://repo.invalid s:" in found["error"]
    assert levels(judged("package_module", Host("n1", WORKER), found)) == [
        ("apt_unusable", "block")
    ]


@pytest.mark.parametrize(
    ("found", "severities"),
    [
        ({}, []),
        ({"python": None}, []),
        ({"python": "3.6"}, ["block"]),
        ({"python": "3.6", "kubeadm": {"joined": True}}, ["warn"]),
        ({"python": ""}, ["block"]),
        ({"python": "", "kubeadm": {"joined": True}}, ["warn"]),
        ({"error": "Unmet dependencies. Try", "packages": {"users": [{"pid": 1}]}}, []),
    ],
)
def test_missing_or_old_python_for_the_apt_module_is_reported(found, severities):
    healthy = {"apt": True, "error": "", "python": "3.13"}
    result = judged("package_module", Host("n1", WORKER), {**healthy, **found})
    assert levels(result) == [("apt_unusable", each) for each in severities]


@pytest.mark.parametrize(
    ("name", "version", "outcome"),
    [
        ("debian", "12", "passed"),
        ("debian", "10", "problems"),
        ("debian", None, "problems"),
        ("ubuntu", "24.04", "passed"),
        ("ubuntu", "24.10", "problems"),
        ("rhel", "10.1", "passed"),
        ("centos", "8", "problems"),
        ("fedora", "43", "skipped"),
        ("amzn", "2", "skipped"),
    ],
)
def test_os_release_that_the_kubespray_readme_does_not_list_is_reported(
    tmp_path, name, version, outcome
):
    (tmp_path / "README.md").write_text(README)
    host = Host("n1", WORKER, settings={"os": {"releases": releases.read(tmp_path)}})
    checks = [each for each in JUDGES["system"].CHECKS if each.id == "os_release_unlisted"]
    found = {"os": {"id": name, "name": name, "version": version}}
    result = Judged().add(checks, distributions.judge_release(found, host)).as_dict()
    assert [key for key, each in result.items() if each] == [outcome]


@needs_kubespray
def test_supported_releases_are_read_from_the_real_kubespray(tmp_path):
    listed = releases.read(ROOT)
    assert "13" in listed["debian"]
    assert "24.04" in listed["ubuntu"]
    assert listed["rocky"] == listed["rhel"] == listed["almalinux"] == listed["ol"]
    assert releases.read(tmp_path) is None

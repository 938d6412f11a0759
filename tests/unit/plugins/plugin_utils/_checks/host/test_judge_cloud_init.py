# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the cloud-init collector, evaluator and fixes, with a directory in place of the host."""

from __future__ import annotations

import subprocess

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host.cloud_init import collect
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host.cloud_init import judge
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Host

USER, DROP_IN = "var/lib/cloud/instance/cloud-config.txt", "etc/cloud/cloud.cfg.d/01_image.cfg"
MANAGE = "manage_etc_hosts: true\n"


@pytest.fixture
def findings(tmp_path):
    def run(files):
        for name, content in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(content)
        found = collect({}, tmp_path)
        assert "secret" not in str(found)
        return list(judge(found, Host("n1", frozenset())))

    config = (
        "preserve_hostname: false\ncloud_init_modules:\n - bootcmd\n\n - update_etc_hosts\n - ssh\n"
    )
    run({"usr/bin/cloud-init": "", "etc/cloud/cloud.cfg": config, DROP_IN: ""})
    return run


@pytest.mark.parametrize(
    ("files", "message"),
    [
        ({DROP_IN: MANAGE}, f"rewrites /etc/hosts at every boot (manage_etc_hosts in /{DROP_IN})"),
        (
            {
                DROP_IN: "manage_etc_hosts: false",
                USER: "password: secret\nmanage_etc_hosts: 'template'",
            },
            USER,
        ),
        ({USER: "hostname: vm100"}, "sets the hostname vm100"),
    ],
)
def test_suggested_command_stops_cloud_init_from_overwriting_etc_hosts_or_the_hostname(
    findings, tmp_path, files, message
):
    (problem,) = findings(files)
    assert (problem["id"], problem["severity"]) == ("cloud_init_overwrites", "warn")
    assert message in problem["message"]
    (command,) = problem["commands"]
    subprocess.run(
        ["sh", "-c", command["line"].replace("/etc/cloud", "etc/cloud")], cwd=tmp_path, check=True
    )
    assert findings({}) == []


@pytest.mark.parametrize(
    "files",
    [
        {},
        {USER: f"# {MANAGE}fqdn: n1.example.com"},
        {DROP_IN: MANAGE, USER: "manage_etc_hosts: localhost"},
        {f"{DROP_IN}.bak": MANAGE},
        {USER: MANAGE, DROP_IN: "cloud_init_modules:\n- [update_etc_hosts, once-per-instance]"},
        {USER: MANAGE, "etc/cloud/cloud-init.disabled": ""},
        {USER: MANAGE, "proc/cmdline": "ro cloud-init=disabled"},
    ],
)
def test_cloud_init_config_that_overwrites_neither_etc_hosts_nor_the_hostname_passes(
    findings, files
):
    assert findings(files) == []


def test_fix_asks_to_edit_the_user_data_if_it_sets_preserve_hostname_to_false(findings):
    (problem,) = findings({USER: "hostname: vm100\npreserve_hostname: false"})
    assert (
        problem["fix"]
        == "Set preserve_hostname: true in the host's user data, which overrides /etc/cloud."
    )


def test_cloud_init_check_is_unknown_if_the_user_data_is_unreadable(findings):
    assert findings({f"{USER}/x": ""}) == [("cloud_init_overwrites", f"Cannot read /{USER}.")]

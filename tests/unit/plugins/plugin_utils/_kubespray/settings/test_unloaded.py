# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for finding variable files that Ansible never loads, with Ansible's own inventory and loader."""

from __future__ import annotations

import json
import subprocess
import sys

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import wrong
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import versions
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import unloaded
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.values import Values

HOSTS = "[kube_control_plane]\nn1\n[k8s_cluster:children]\nkube_control_plane\n[web]\nw1\n"
GROUPS = {"all": ["n1", "w1"], "kube_control_plane": ["n1"], "k8s_cluster": ["n1"], "web": ["w1"]}
KNOWN = ("kube_version", "kube_network_plugin", "ntp_enabled", "ip")
VERSION = "kube_version: 1.34.3"
ADDONS = {"inv/group_vars/k8s_cluster/addons.yml": "helm_enabled: true"}


def problems(root, files, extra=(), **variables):
    for name, content in {"inv/hosts.ini": HOSTS, **files}.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(content)
    layout = unloaded.Layout(
        [root / "inv/hosts.ini"], [root, root / "inv"], [root / each for each in extra]
    )
    loader = DataLoader()
    values = Values({"groups": GROUPS, "kube_network_plugin": "calico", **variables}, loader)
    search = unloaded.Search(layout, loader, KNOWN, values)
    return wrong.judge(
        [], {}, versions.read("2.32.0", "", lambda _name: None), not_loaded=search.find
    ).problems


def ansible(root, *arguments):
    return subprocess.check_output(
        [sys.executable, "-m", "ansible", *arguments, "-i", "inv/hosts.ini"],
        cwd=root,
        stdin=subprocess.DEVNULL,
        stderr=subprocess.PIPE,
        text=True,
    )


@pytest.mark.parametrize(
    ("file", "others", "reason", "fix"),
    [
        (
            "inv/group_vars/k8s_cluster.yml",
            ADDONS,
            "the directory k8s_cluster beside it",
            "k8s_cluster/z-k8s_cluster.yml",
        ),
        (
            "inv/group_vars/all.yaml",
            {"inv/group_vars/all.yml": ""},
            "loads only all.yml",
            "group_vars/all.yml. If",
        ),
        ("inv/group_vars/hardening.yaml", {}, "no group hardening", "k8s_cluster/z-hardening.yml"),
        (
            "inv/group_vars/kube-control-plane/a.yml",
            {},
            "no group kube-control-plane",
            "kube_control_plane/z-a.yml",
        ),
        ("inv/group_vars/all/version.txt", {}, "ignores the extension", "all/z-version.yml"),
        ("inv/group_vars/all/conf.d/a.yml", {}, "ignores the extension", "all/z-a.yml"),
        ("inv/host_vars/n1.YML", {}, "ignores the extension", "host_vars/n1/z-n1.yml"),
        ("inv/host_vars/n1.example.com", {}, "no host n1.example.com", "Rename the file"),
        (
            "group_vars/all.yml",
            {},
            "only from beside the inventory",
            "inv/group_vars/all/z-all.yml",
        ),
        ("host_vars/n1.yml", {}, "only from beside the inventory", "inv/host_vars/n1/z-n1.yml"),
    ],
)
def test_file_that_is_not_loaded_is_named_unless_it_is_passed_with_e(
    tmp_path, file, others, reason, fix
):
    (problem,) = problems(tmp_path, {file: VERSION, **others})
    assert problem["message"].startswith(f"{tmp_path / file} sets kube_version without effect")
    assert reason in problem["message"]
    assert fix in problem["fix"]
    assert problems(tmp_path, {}, extra=[file]) == []


@pytest.mark.parametrize(
    "files",
    [
        {"inv/group_vars/all.yml": VERSION, "inv/host_vars/n1/a/b": VERSION},
        {
            "inv/group_vars/db.yml": "db_port: 1\nntp_enabled: true",
            "inv/host_vars/gone.yml": "ip: 192.0.2.1",
        },
        {
            "group_vars/all.yml": "ntp_enabled: true",
            "group_vars/web.yml": VERSION,
            "group_vars/dev.yml": VERSION,
        },
        {"inv/group_vars/staging.yml": VERSION, "inv/staging.ini": "[staging]\ns1\n"},
        {
            f"inv/group_vars/all/{name}": VERSION
            for name in ("a.yml.bak", "a.yml~", ".a.yml", "a.yml.example")
        },
        {"inv/group_vars/same.yml": "kube_network_plugin: calico"},
        {"inv/group_vars/etcd.yml": VERSION},
        {
            "inv/group_vars/a.yml": "$ANSIBLE_VAULT;1.1;AES256\n00",
            "inv/group_vars/b.yml": "{",
            "inv/host_vars/c": "- 1",
        },
    ],
)
def test_files_that_are_loaded_unrelated_or_disabled_are_not_named(tmp_path, files):
    assert problems(tmp_path, files) == []


def test_own_variables_are_not_named(tmp_path):
    files = {"inv/group_vars/a.yml": "k8n_team: a"}
    assert len(problems(tmp_path, files)) == 1
    assert problems(tmp_path, files, k8n_own_variables=["k8n_t*"]) == []


def test_printed_commands_make_ansible_load_the_file(tmp_path):
    (problem,) = problems(tmp_path, {"inv/group_vars/my settings.yml": VERSION})
    assert "kube_version" not in ansible(tmp_path, "inventory", "--host", "n1")
    for command in problem["commands"]:
        subprocess.run(["sh", "-c", command["line"]], check=True)
    assert json.loads(ansible(tmp_path, "inventory", "--host", "n1"))["kube_version"] == "1.34.3"
    assert problems(tmp_path, {}) == []


def test_imported_playbook_does_not_get_the_group_vars_beside_the_importing_one(tmp_path):
    play = "- {hosts: n1, gather_facts: false, tasks: [debug: {msg: \"%s {{ kube_version | d('unset') }}\"}]}\n"
    files = {
        "site.yml": f"{play % 'own'}- import_playbook: other/imported.yml\n",
        "other/imported.yml": play % "imported",
        "group_vars/all.yml": VERSION,
    }
    assert len(problems(tmp_path, files)) == 1
    output = ansible(tmp_path, "playbook", "site.yml")
    assert "own 1.34.3" in output
    assert "imported unset" in output

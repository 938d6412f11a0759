# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the contract against the real Kubespray, and against edited copies of it."""

from __future__ import annotations

import runpy
import shutil
import subprocess

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection, upgrade_tags
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.contract import check
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import (
    NAME,
    REPOSITORY,
    ROOT,
    needs_kubespray,
    needs_tags,
)

REPORT = runpy.run_path(str(isolated_ansible.CHECKOUT / "tests/contract/report.py"))
DEFAULTS = "roles/kubespray_defaults/defaults/main"


@pytest.fixture(autouse=True)
def own_cache(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))


@pytest.fixture
def copy(tmp_path):
    root = tmp_path / "collections" / NAME
    shutil.copytree(ROOT, root, ignore=shutil.ignore_patterns("docs", "tests", "contrib"))
    return root


def edit(root, glob, old, new):
    files = [path for path in root.glob(glob) if old in path.read_text()]
    assert files
    for path in files:
        path.write_text(path.read_text().replace(old, new))


def refused(root):
    return {operation for operation in check.NEEDS if check.refusal(root, operation)}


@needs_kubespray
def test_renamed_role_is_named_with_the_command_that_installs_a_supported_release(copy):
    assert check.missing(copy) == []
    (copy / "roles/kubernetes/node-label").rename(copy / "roles/kubernetes/node_label")
    edit(copy, "playbooks/*.yml", "kubernetes/node-label", "kubernetes/node_label")
    assert refused(copy) == {"plan"}
    reason, fix = check.refusal(copy, "plan")
    version = collection.read(copy).version
    assert reason == (
        f"Kubespray {version} in {copy} lacks what k8n.cluster needs to plan and roll back changes: "
        "role kubernetes/node-label."
    )
    assert f"-e kubespray_version={collection.SUPPORTED[version]} " in fix.commands[0]["line"]


@needs_kubespray
@pytest.mark.parametrize(
    ("glob", "old", "new", "item", "operations"),
    [
        ("playbooks/upgrade_cluster.yml", "tags: post-upgrade", "tags: after",
         "tag post-upgrade in upgrade_cluster", {"plan"}),
        ("playbooks/cluster.yml", "Install the control plane", "Other",
         "name Install the control plane", set()),
        ("roles/network_plugin/calico/tasks/check.yml", "get ipPool", "get pool",
         "pattern calicoctl", {"plan"}),
        (f"{DEFAULTS}/main.yml", "kube_feature_gates: []", "kube_feature_gates: {}",
         "list variable kube_feature_gates", {*check.NEEDS} - {"kubespray"}),
        (f"{DEFAULTS}/download.yml", "    repo:", "    image:",
         "key downloads.*.repo", {*check.NEEDS} - {"kubespray"}),
    ],
)  # fmt: skip
def test_only_operations_that_need_the_missing_item_are_refused(
    copy, glob, old, new, item, operations
):
    edit(copy, glob, old, new)
    (found,) = check.missing(copy)
    assert str(found).startswith(item)
    assert refused(copy) == operations


@needs_kubespray
def test_unreadable_source_is_a_refusal(copy):
    (copy / DEFAULTS / "main.yml").write_text("a: [")
    assert "cannot read this Kubespray file" in check.refusal(copy, "plan")[0]


@needs_kubespray
@pytest.mark.parametrize("playbook", ["deploy", "restore"])
def test_playbook_refuses_in_its_first_check(copy, tmp_path, playbook):
    (copy / "meta/runtime.yml").write_text('requires_ansible: ">=2.17"')
    (copy / "playbooks/ansible_version.yml").write_text("[]")
    (copy / "requirements.txt").write_text("")
    (copy / "MANIFEST.json").write_text('{"collection_info": {"version": "2.99.0"}}')
    shutil.rmtree(copy / "roles/kubernetes/kubeadm_common")
    (copy / "playbooks/cluster.yml").write_text("- {hosts: all, gather_facts: false}")
    (tmp_path / "hosts").write_text("[kube_control_plane]\nn1\n[etcd]\nn1\n[kube_node]\nn1\n")
    done = isolated_ansible.ansible(
        tmp_path, "playbook", "-i", "hosts", "-b", f"k8n.cluster.{playbook}",
        ANSIBLE_SSH_EXECUTABLE="/bin/false",
    )  # fmt: skip
    assert done.returncode == 2
    assert "role kubernetes/kubeadm_common" in done.stdout
    assert "Kubespray cannot start; 1 error to fix" in done.stdout


def test_only_a_release_after_the_newest_supported_one_is_untested():
    assert [each for each in ("2.29.0", *collection.SUPPORTED) if check.untested(each)] == []
    assert check.untested("2.100.0").startswith("Kubespray 2.100.0 is untested: ")


def test_upgrade_playbook_without_a_drain_is_an_error(tmp_path):
    (tmp_path / "playbooks").mkdir()
    (tmp_path / "playbooks/upgrade_cluster.yml").write_text("- roles: [{role: a, tags: b}]")
    with pytest.raises(collection.KubesprayError, match="no play has a role with the tag pre-up"):
        upgrade_tags.from_first_drain(tmp_path)


@needs_tags
@pytest.mark.slow
def test_supported_releases_satisfy_the_contract_and_are_reviewed(tmp_path, capsys):
    assert REPORT["report"](REPOSITORY, [*collection.SUPPORTED.values()], [], tmp_path) == 0
    printed = capsys.readouterr().out
    assert "NOT REVIEWED" not in printed
    assert "without a decision" not in printed


@needs_kubespray
def test_report_lists_the_differences_and_fails_only_for_a_supported_release(
    copy, tmp_path, capsys
):
    def commit(tag):
        git = ["git", "-C", copy, "-c", "user.name=a", "-c", "user.email=a@example.org"]
        for command in (["init", "-q"], ["add", "-Af"], ["commit", "-qm", tag], ["tag", tag]):
            subprocess.run([*git, *command], check=True)

    commit("old")
    (copy / "roles/helm-apps").rename(copy / "roles/helm_apps")
    edit(copy, f"{DEFAULTS}/main.yml", "kube_feature_gates: []", "kube_feature_gates: {}")
    edit(copy, f"{DEFAULTS}/download.yml", "\ndownloads:", "\ndownloads_file:")
    edit(copy, f"{DEFAULTS}/download.yml", "    repo:", "    image:")
    with (copy / "roles/etcd/tasks/main.yml").open("a") as file:
        file.write("\n- {name: Wipe, command: rm -r /data}\n")
    commit("new")
    for name in "ab":
        (tmp_path / name).mkdir()
    assert REPORT["report"](copy, ["old"], ["new"], tmp_path / "a") == 0
    assert {line.strip() for line in capsys.readouterr().out.splitlines()} >= {
        "helm-apps -> helm_apps",
        "etcd/tasks/main.yml: Wipe (NOT REVIEWED)",
        "downloads -> possibly downloads_file",
        "downloads_file: -.*.repo, +.*.image",
        "kube_feature_gates: list -> dictionary",
    }
    assert REPORT["report"](copy, ["new"], [], tmp_path / "b") == 1

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The part of `make check` that starts Ansible: a syntax check, and a run of each playbook that needs no host.

Kubespray is a stub, and nothing connects to a host or to the network. The runs of controller, bundle and bundle_serve
therefore stop before their first download; the integration and end-to-end tests cover the rest.
"""

from __future__ import annotations

import json
import re
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import archive
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots import (
    cluster_files,
    store,
)
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible, plugin_files

pytestmark = pytest.mark.quick

PLAYBOOKS = isolated_ansible.CHECKOUT / "playbooks"
INVENTORY = """\
[kube_control_plane]
cp
[etcd]
cp
[kube_node]
n1
"""
KUBESPRAY = {
    "galaxy.yml": "version: 2.31.0\n",
    "requirements.txt": "ansible==11.13.0\n",
    "meta/runtime.yml": 'requires_ansible: ">=2.18.0,<2.19.0"\n',
    "playbooks/ansible_version.yml": "- hosts: all\n",
    "playbooks/cluster.yml": "- hosts: all\n",
    "roles/kubespray_defaults/defaults/main/main.yml": "kube_version: 1.35.4\n",
    "inventory/sample/group_vars/all/all.yml": "bin_dir: /usr/local/bin\n",
}
HOST_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEefW1TBnt2IXbm8L10n2MYnnEytI+wo9pEPxAOE2b4a"


def write(directory: Path, files: dict[str, str]) -> Path:
    for name, text in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)
    return directory


def run(folder: Path, playbook: str, *options: str, code: int = 0, **variables: object) -> str:
    done = isolated_ansible.ansible(
        folder, "playbook", f"k8n.cluster.{playbook}", *options, "-e", json.dumps(variables),
        ANSIBLE_SSH_EXECUTABLE="false",
    )  # fmt: skip
    assert done.returncode == code, done.stdout
    assert "Traceback" not in done.stdout
    return done.stdout


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    (tmp_path / "home").mkdir()
    return write(tmp_path, {"hosts": INVENTORY})


def test_all_playbooks_pass_the_ansible_syntax_check(folder: Path) -> None:
    playbooks = [
        str(path)
        for path in PLAYBOOKS.rglob("*.yml")
        if "tasks" not in path.relative_to(PLAYBOOKS).parts
    ]
    done = isolated_ansible.ansible(folder, "playbook", "-i", "hosts", "--syntax-check", *playbooks)
    assert done.returncode == 0, done.stdout
    assert done.stdout.count("playbook: ") == len(playbooks) > 40


def test_every_localhost_only_playbook_is_run_by_a_test_in_this_file() -> None:
    local = {
        path.stem
        for path in PLAYBOOKS.glob("*.yml")
        if {
            plugin_files.is_local(play)
            for play in yaml.safe_load(path.read_text())
            if "hosts" in play
        }
        == {True}
    }
    tested = re.findall(r'run\(\s*folder,\s*"(\w+)"', Path(__file__).read_text())
    assert "init" in local
    assert local - set(tested) == set()


def test_controller_playbook_succeeds_in_check_mode_without_creating_the_directory(
    folder: Path,
) -> None:
    checkout = write(folder / "kubespray", KUBESPRAY)
    run(folder, "controller", "--check", k8n_dir="prod", kubespray_version=str(checkout))
    assert not (folder / "prod").exists()


def test_init_creates_a_cluster_directory_that_the_up_playbook_can_use(folder: Path) -> None:
    write(folder / "prod/.k8n/controller/current/kubespray", KUBESPRAY)
    write(folder, {"keys": f"192.0.2.10 {HOST_KEY}\n"})
    run(folder, "init", k8n_dir="prod", k8n_nodes="192.0.2.10", k8n_known_hosts="keys")
    assert "192.0.2.10" in (folder / "prod/cluster.k8n.yml").read_text()
    assert HOST_KEY in (folder / "prod/known_hosts").read_text()

    output = run(folder, "up", "--check", k8n_dir="prod")
    assert "Without check mode, the next command would be: ansible-playbook" in output


def test_unpack_recreates_the_cluster_directory_from_a_snapshot_archive(folder: Path) -> None:
    files = {"cluster.k8n.yml": "plugin: k8n.cluster.ip_list\n", "group_vars/all/own.yml": "a: 1\n"}
    attached, _missing = cluster_files.collect(write(folder / "old", files), [])
    staging, kept, taken = folder / "staging", folder / "kept", "2026-01-01T00-00-00Z"
    staging.mkdir()
    kept.mkdir()
    write(folder, {"db": "/registry/a"})
    keys = {f"ssl/{name}": b"key" for name in archive.KEYS}
    archive.write(
        staging / "etcd.tar.gz", folder / "db", keys, {"kubernetes": "ssl/ca.crt"}, {"taken": taken}
    )
    snapshot, _content = store.add(staging, kept, taken, [], attached=attached)

    run(folder, "unpack", k8n_snapshot=str(snapshot), k8n_dir="new")

    assert {name: (folder / "new" / name).read_text() for name in files} == files


def test_upgrade_path_is_empty_on_the_newest_release(folder: Path) -> None:
    source = write(folder / "kubespray", KUBESPRAY)
    git = ("git", "-C", str(source), "-c", "user.name=test", "-c", "user.email=test@example.com")
    for command in (("init", "-q"), ("add", "."), ("commit", "-qm", "Stub"), ("tag", "v2.31.0")):
        subprocess.run([*git, *command], env=isolated_ansible.environment(folder), check=True)
    output = run(
        folder,
        "upgrade_path",
        "-i",
        "hosts",
        k8n_kubespray_source=str(source),
        k8n_upgrade_from="v2.31.0",
    )
    assert "UPGRADE PATH: none. This cluster was deployed with Kubespray v2.31.0." in output


def test_bundle_playbook_fails_if_kubespray_is_not_installed(folder: Path) -> None:
    output = run(folder, "bundle", "-i", "hosts", code=2, k8n_bundle="bundle")
    assert "No Kubespray is active" in output


def test_bundle_serve_fails_with_advice_if_the_bundle_directory_is_missing(folder: Path) -> None:
    output = run(
        folder, "bundle_serve", "-i", "hosts", code=2, k8n_bundle="missing", ansible_become=False
    )
    assert "To create a bundle while you have internet access" in output


def test_run_batches_reports_a_missing_batch_result_if_its_only_runner_fails(folder: Path) -> None:
    write(folder, {".k8n/init.json": "{}", "ansible.cfg": "[defaults]\n"})
    output = run(folder, "batches", "-i", "hosts", k8n_batch_size=1, k8n_batches_dir="batches")
    assert "BATCHES: 2 for 2 hosts, at most 1 in each." in output

    # This also covers the merge playbook, which run_batches imports. The only runner exits at once, so the batch has no
    # report.
    output = run(
        folder, "run_batches", "-i", "hosts", code=2, k8n_batch_runners=["sh -c 'exit 255'"]
    )
    assert "Batch 2 has no report for n1." in output

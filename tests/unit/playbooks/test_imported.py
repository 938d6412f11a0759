# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run each public playbook with Ansible's common options, imported between plays for web servers, and alone.

The hosts are mocks: ssh is a stub that records its arguments and fails. Kubespray is a stub too.
`make test` runs a few rows of the table. `make test-all` sets K8N_ALL_WAYS=1, which runs all of them.
"""

from __future__ import annotations

import json
import os
import re
import shutil
from pathlib import Path

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

PLAYBOOKS = isolated_ansible.CHECKOUT / "playbooks"
# The names in the first table of the README.
PUBLIC = [
    name
    for cell in re.findall(
        r"^\| (`.+?) \|.*\|.*\|$", (PLAYBOOKS / "README.md").read_text(), re.MULTILINE
    )
    for name in re.findall(r"\w+", cell)
]
WAYS = {
    "limit": ("--limit", "web"),
    "tags": ("--tags", "web"),
    "skip-tags": ("--skip-tags", "k8s"),
}
# The playbooks that refuse a --limit without a cluster host if they are the command.
REFUSING = ("apply", "audit", "converge", "deploy", "kubespray", "plan", "reset", "restore")
KUBESPRAY_PLAYS = """\
- {hosts: all, gather_facts: false, tags: always, tasks: [{name: Kubespray's first task, debug: {}}]}
- {hosts: kube_node, gather_facts: false, tasks: [{name: Kubespray's proxy, debug: {}, tags: nginx}]}
"""
KUBESPRAY = "collections/ansible_collections/kubernetes_sigs/kubespray"
FILES = {
    "hosts": "[web]\nweb1\n[kube_control_plane]\nn1\n[etcd]\nn1\n[kube_node]\nn1\n",
    "ssh": '#!/bin/sh\necho "$*" >> "$0.calls"\nexit 255\n',
    "only_web": "web1\n",
    f"{KUBESPRAY}/galaxy.yml": "version: 2.31.0\n",
    f"{KUBESPRAY}/meta/runtime.yml": 'requires_ansible: ">=2.17.0"\n',
    f"{KUBESPRAY}/playbooks/ansible_version.yml": "- hosts: all\n",
    f"{KUBESPRAY}/playbooks/cluster.yml": KUBESPRAY_PLAYS,
    f"{KUBESPRAY}/playbooks/reset.yml": KUBESPRAY_PLAYS,
}
# These tasks change only the variables of the run.
HARMLESS = {"Add the hosts to their groups", "Deselect Kubespray"}
CHECK = "Check that Kubespray can run and the waivers are valid"

exhaustive = pytest.mark.skipif(
    not os.environ.get("K8N_ALL_WAYS"),
    reason="Only `make test-all` runs every playbook in every way.",
)


def row(*values: object, often: bool = False) -> object:
    return pytest.param(*values, marks=() if often else exhaustive)


class Run:
    """One run of ansible-playbook. `tasks` has the names of the tasks that were not skipped."""

    def __init__(self, folder: Path, *arguments: str) -> None:
        before = {*folder.iterdir()}
        done = isolated_ansible.ansible(
            folder, "playbook", "-i", "hosts", *arguments,
            ANSIBLE_SSH_EXECUTABLE=str(folder / "ssh"), ANSIBLE_DISPLAY_SKIPPED_HOSTS="false",
        )  # fmt: skip
        self.code, self.output = done.returncode, done.stdout
        names = re.findall(r"^TASK \[(.+)\] \*", done.stdout, re.MULTILINE)
        self.tasks = [name for name in names if name not in HARMLESS]
        # Includes ssh.calls if any host was contacted.
        self.created = {*folder.iterdir()} - before


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    (tmp_path / "ssh").chmod(0o700)
    (tmp_path / "home").mkdir()
    return tmp_path


def site(folder: Path, *playbooks: str, **variables: object) -> str:
    """Write a playbook that imports these playbooks with the tag k8s, between two plays with the tag web."""
    before, after = (
        {"hosts": "web", "gather_facts": False, "tags": ["web"], "tasks": [{"name": name, "debug": {}}]}
        for name in ("Before", "After")
    )  # fmt: skip
    imports = [
        {"import_playbook": each if "." in each else f"k8n.cluster.{each}", "tags": ["k8s"], "vars": variables}
        for each in playbooks
    ]  # fmt: skip
    (folder / "site.yml").write_text(json.dumps([before, *imports, after]))
    return "site.yml"


def assert_left_out(run: Run) -> None:
    assert (run.code, run.tasks, run.created) == (0, ["Before", "After"], set()), run.output


@pytest.mark.parametrize(
    ("playbook", "way"), [row(playbook, way) for playbook in PUBLIC for way in WAYS]
)
def test_import_is_left_out(folder: Path, playbook: str, way: str) -> None:
    assert_left_out(Run(folder, site(folder, playbook), *WAYS[way]))


@pytest.mark.parametrize("way", WAYS)
def test_all_imports_in_one_playbook_are_left_out(folder: Path, way: str) -> None:
    assert {"up", "deploy", "apply", "merge"} <= {*PUBLIC}
    assert_left_out(Run(folder, site(folder, *PUBLIC), *WAYS[way]))


@pytest.mark.parametrize(
    "options",
    [
        row(("--limit", "@only_web")),
        row(("--limit", "!kube_node")),
        row(("--limit", "web,localhost")),
        row(("--limit", "web", "--tags", "web,k8s,nginx")),
        row(("--tags", "web", "--check", "--diff")),
    ],
    ids=" ".join,
)
def test_other_forms_of_the_options_leave_deploy_out(folder: Path, options: tuple[str]) -> None:
    assert_left_out(Run(folder, site(folder, "deploy"), *options))


@pytest.mark.parametrize("playbook", [row(each, often=each == "plan") for each in REFUSING])
def test_limit_without_a_cluster_host_is_an_error_in_a_direct_run(
    folder: Path, playbook: str
) -> None:
    run = Run(folder, f"k8n.cluster.{playbook}", "-b", "--limit", "web")
    assert run.code == 2, run.output
    assert "--limit web matches no host of the cluster" in run.output


@pytest.mark.parametrize(
    "options",
    [
        # The tag of the import. This needs the call stack of Ansible, so test it on the newest ansible-core too.
        pytest.param(("--tags", "k8s"), marks=pytest.mark.quick),
        row(("--tags", "web,nginx"), often=True),
        row(("--tags", "preflight")),
        row(("--tags", "tagged")),
        row(("--limit", "web,n1")),
        row(()),
    ],
    ids=lambda options: " ".join(options) or "no option",
)
def test_selected_import_starts_with_its_checks(folder: Path, options: tuple[str]) -> None:
    # Without -b, the first check refuses the run.
    run = Run(folder, site(folder, "kubespray"), "-u", "admin", *options)
    assert (run.code, run.tasks[-1]) == (2, CHECK), run.output


@pytest.mark.parametrize(
    ("options", "tasks"),
    [
        row(("--tags", "k8s"), ["Kubespray's first task", "Kubespray's proxy"], often=True),
        row(("--tags", "nginx"), ["Kubespray's first task", "Kubespray's proxy"]),
        row(("--tags", "web"), []),
    ],
)
def test_kubespray_runs_if_the_import_is_selected(
    folder: Path, options: tuple[str], tasks: list[str]
) -> None:
    run = Run(
        folder, site(folder, str(PLAYBOOKS / "__internal/kubespray_if_selected.yml")), *options
    )
    assert run.code == 0, run.output
    assert [name for name in run.tasks if name.startswith("Kubespray")] == tasks


@exhaustive
def test_limit_to_k8n_hosts_selects_the_import(folder: Path) -> None:
    run = Run(folder, site(folder, "prepare", k8n_hosts="web"), "--limit", "web")
    assert "Validate the inventory and the host selection" in run.tasks, run.output


def with_vaults(folder: Path) -> list[str]:
    """Add a second inventory, a variable file and an inline value, each in its own vault. Return the options."""

    def encrypted(text: str, name: str) -> str:
        return VaultLib().encrypt(text, VaultSecret(name.encode()), name).decode()

    inline = encrypted("2244", "inline").replace("\n", "\n  ")
    for name, text in {
        "second.yml": encrypted("db: {hosts: {db1: }}", "inventory"),
        "group_vars/all/vault.yml": encrypted("ansible_user: vaulted", "file"),
        "group_vars/all/inline.yml": f"ansible_port: !vault |\n  {inline}",
        "password": "file",
        "keys-client": '#!/bin/sh\necho "$2"\n',
    }.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    (folder / "keys-client").chmod(0o700)
    return [
        "-i", "second.yml", "--vault-password-file", "password",
        "--vault-id", "inline@keys-client", "--vault-id", "inventory@keys-client",
    ]  # fmt: skip


def contents(folder: Path) -> dict[Path, bytes]:
    """Return the files in the directory, except the logs of the ssh stub and Ansible's own files in HOME."""
    files = (path for path in folder.rglob("*") if path.is_file() and path.name != "ssh.calls")
    return {path: path.read_bytes() for path in files if folder / "home" not in path.parents}


@pytest.mark.parametrize("mode", ["normal", "check"])
@pytest.mark.parametrize(
    ("playbook", "is_imported", "is_deployed"),
    [
        row(playbook, is_imported, is_deployed, often=playbook == "converge" and is_imported)
        for playbook in PUBLIC
        for is_imported in (True, False)
        for is_deployed in (True, False)
    ],
)
def test_vaults_and_several_inventories_work_and_other_hosts_are_left_alone(
    folder: Path, playbook: str, is_imported: bool, is_deployed: bool, mode: str
) -> None:
    if is_deployed:
        state = isolated_ansible.CHECKOUT / "tests/unit/released/directory-0.3.0/state"
        shutil.copytree(state, folder / ".k8n")
    options = [*with_vaults(folder), *(["--check", "--diff"] if mode == "check" else [])]
    # Without this, controller would clone Kubespray from GitHub.
    options += ["-b", "-e", f"k8n_kubespray_source={folder}/none"]
    command = site(folder, playbook) if is_imported else f"k8n.cluster.{playbook}"
    before = contents(folder)
    run = Run(folder, command, *options)
    # The hosts are unreachable, so most playbooks stop with an error of their own.
    assert "PLAY RECAP" in run.output, run.output
    assert not re.search("(?i)decrypt|traceback|unexpected|is undefined", run.output), run.output
    calls = (folder / "ssh.calls").read_text() if (folder / "ssh.calls").exists() else ""
    for call in (each for each in calls.splitlines() if re.search(r" (n1|web1|db1) ", each)):
        assert " n1 " in call and "vaulted" in call and "2244" in call
    if mode == "check":
        assert contents(folder) == before


@pytest.mark.parametrize(
    "playbook", [*PUBLIC, *(f"__internal/{name}" for name in ("bastion", "preflight"))]
)
def test_every_play_with_the_tag_always_has_the_condition(playbook: str) -> None:
    for play in yaml.safe_load((PLAYBOOKS / f"{playbook}.yml").read_text()):
        if "hosts" in play and "always" in play.get("tags", ()):
            # The other plays of merge depend on the result of its first play.
            assert re.search(r"__internal\.selected|__k8n_batches", play["hosts"]), play["name"]

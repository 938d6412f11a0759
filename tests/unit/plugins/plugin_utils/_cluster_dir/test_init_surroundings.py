# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for validating the cluster directory's path, finding ARA's plugin, and init's closing message."""

from __future__ import annotations

import os
import sys
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible import machine
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import ara, directory, report
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.mistakes import InitError


def test_relative_path_is_resolved_from_the_working_directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    assert directory.resolve("prod") == tmp_path / "prod"
    assert directory.resolve("a b/prod") == tmp_path / "a b" / "prod"


def test_tilde_expands_to_the_home_directory(monkeypatch, tmp_path):
    monkeypatch.setenv("HOME", str(tmp_path))
    assert directory.resolve("~/prod") == tmp_path / "prod"


@pytest.mark.parametrize(
    ("given", "message"),
    [
        (
            " ",
            "k8n_dir: not set; specify the cluster directory, such as -e k8n_dir=prod, or -e k8n_dir=. for the current "
            "directory.",
        ),
        (
            "/etc/hostname/prod",
            "k8n_dir: /etc/hostname is not a directory; choose another name, or move it away.",
        ),
        (
            "/x/{{ y }}",
            "k8n_dir: '/x/{{ y }}' contains '{', which ansible.cfg does not allow in a path; choose another name.",
        ),
        (
            "/x/50%",
            "k8n_dir: '/x/50%' contains '%', which ansible.cfg does not allow in a path; choose another name.",
        ),
        (
            "~nosuchuser/prod",
            "k8n_dir: ~nosuchuser/prod: the name after ~ is not a user. For your home directory, write ~/.",
        ),
        (
            f"/tmp/{'x' * 300}",
            f"k8n_dir: /tmp/{'x' * 300}: File name too long; choose another one.",
        ),
    ],
)
def test_unusable_directory_path_is_rejected(given, message):
    with pytest.raises(InitError) as raised:
        directory.resolve(given)
    assert raised.value.mistakes == (message,)


@pytest.mark.parametrize("given", ["/", "//", "/./", "/tmp/.."])
def test_root_directory_is_rejected(given):
    with pytest.raises(InitError) as raised:
        directory.resolve(given)
    assert raised.value.mistakes == (
        f"k8n_dir is {given!r}, which is the root directory; a shell variable in the path was probably empty. "
        "Specify a subdirectory, such as /srv/prod.",
    )


def test_nested_cluster_directory_is_rejected(tmp_path, monkeypatch):
    (tmp_path / ".k8n").mkdir()
    (tmp_path / ".k8n" / "init.json").write_text("{}")
    monkeypatch.chdir(tmp_path)
    with pytest.raises(InitError) as raised:
        directory.resolve("prod")
    assert raised.value.mistakes == (
        f"k8n_dir: {tmp_path} is a cluster directory, and {tmp_path}/prod would be nested inside it. Use -e "
        "k8n_dir=. for the current directory, or a path outside it.",
    )
    assert directory.resolve(".") == tmp_path


def test_world_writable_directory_is_rejected(tmp_path):
    tmp_path.chmod(0o777)
    with pytest.raises(InitError) as raised:
        directory.resolve(str(tmp_path))
    assert raised.value.mistakes == (
        f"k8n_dir: all users may write to {tmp_path}: its mode is 0777, so the files in it can be replaced."
        f"\nRun on the control node:\n  chmod o-w {tmp_path}",
    )


@pytest.mark.parametrize("closed", [".", ".k8n"])
def test_inaccessible_directory_of_another_user_is_rejected(closed, tmp_path, monkeypatch):
    folder = tmp_path / closed
    folder.mkdir(exist_ok=True)
    # os.access is mocked because root can access everything.
    monkeypatch.setattr(os, "access", lambda path, _mode: path != folder)
    with pytest.raises(InitError) as raised:
        directory.resolve(str(tmp_path))
    assert raised.value.mistakes == (
        f"k8n_dir: permission denied for {folder}; another user or a run with sudo may have created it. Run as its "
        "owner, or choose another directory.",
    )


def test_ansible_config_that_points_to_another_cluster_directory_is_rejected(tmp_path):
    here, there, no_cluster = (tmp_path / name for name in ("test", "prod", "work"))
    for folder in (here, there, no_cluster):
        (folder / ".k8n").mkdir(parents=True)
        (folder / "site.yml").touch()
        if folder != no_cluster:
            (folder / ".k8n" / "init.json").touch()
    config = str(there / "ansible.cfg")
    said = (
        f"This command would act on the cluster in {there} instead of the one in {here}: ANSIBLE_CONFIG is "
        f"{config}, set by that directory's activate script. Run first: "
    )
    export = f"export ANSIBLE_CONFIG={here}/ansible.cfg"
    assert directory.wrong_cluster_errors(config, ["k8n.cluster.reset"], here) == [said + export]
    assert directory.wrong_cluster_errors(config, [str(here / "site.yml")], there) == [
        said + export
    ]
    (here / "activate").touch()
    assert directory.wrong_cluster_errors(config, [], here) == [f"{said}. {here}/activate"]
    # There is no error if the playbook belongs to the cluster of ANSIBLE_CONFIG (as with up), if no config is set, or
    # if either directory is not a cluster directory.
    assert directory.wrong_cluster_errors(config, [str(there / "site.yml")], here) == []
    assert directory.wrong_cluster_errors(None, [], here) == []
    assert directory.wrong_cluster_errors(config, [], no_cluster) == []
    assert directory.wrong_cluster_errors(str(no_cluster / "ansible.cfg"), [], here) == []


def fake_python(path: Path, output: str) -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f'#!/bin/sh\n[ "$*" = "-m ara.setup.callback_plugins" ] && echo "{output}"\n')
    path.chmod(0o755)
    return path


def test_ara_installed_in_the_cluster_directory_is_preferred_over_the_running_pythons(tmp_path):
    own, running = tmp_path / "own", tmp_path / "running"
    own.mkdir()
    running.mkdir()
    python = fake_python(tmp_path / "python", str(running))
    assert ara.callback_plugins(tmp_path, str(python)) == "running"
    fake_python(tmp_path / ara.INTERPRETER, str(own))
    assert ara.callback_plugins(tmp_path, str(python)) == "own"


@pytest.mark.parametrize("python", [sys.executable, "/nonexistent/python"])
def test_missing_ara_is_reported(tmp_path, python):
    with pytest.raises(InitError) as raised:
        ara.callback_plugins(tmp_path, python)
    assert raised.value.mistakes == (
        f"k8n_ara: ARA is not installed for {python}. Run k8n.cluster.controller with k8n_ara=true, or install it "
        f"with pip.\nRun on the control node:\n  {python} -m pip install 'ara[server]'",
    )


def test_final_init_message_lists_the_commands_to_run_next():
    assert report.closing(Path("/a b/prod"), 1, [], {}, ara=False) == (
        "/a b/prod is the cluster directory for 1 host: review cluster.k8n.yml and group_vars. Then:\n"
        "  cd '/a b/prod'\n"
        "  ansible-playbook k8n.cluster.preflight\n"
        "  ansible-playbook site.yml -b        # with -K if sudo asks for a password"
    )


def test_final_init_message_names_hosts_without_a_known_ssh_key(tmp_path):
    unknown = [f"n{number}" for number in range(1, 8)]
    assert report.closing(
        tmp_path, 9, unknown, {"kubespray_version": "./my kubespray"}, ara=False
    ).splitlines()[1:5] == [
        "  # SSH needs the keys of 7 hosts (n1, n2, n3, n4, n5 and 2 more):",
        f"  ansible-playbook k8n.cluster.init -e k8n_dir={tmp_path} "
        """-e '{"kubespray_version": "./my kubespray"}' """
        "-e k8n_trust_host_keys=true",
        "  # or replace the last option with -e k8n_known_hosts=FILE",
        f"  cd {tmp_path}",
    ]


def test_final_init_message_exports_ansible_config_if_it_points_to_another_directory(tmp_path):
    lines = report.closing(tmp_path, 9, [], {}, ara=False, config="/prod/ansible.cfg").splitlines()
    assert lines[1:3] == [f"  cd {tmp_path}", f"  export ANSIBLE_CONFIG={tmp_path}/ansible.cfg"]
    (tmp_path / "activate").write_text("export ANSIBLE_CONFIG=x\n")
    assert "ANSIBLE_CONFIG" not in report.closing(tmp_path, 9, [], {}, ara=False, config="/x")


def test_final_init_message_sources_the_activate_script_and_exports_ara_base_dir(tmp_path):
    (tmp_path / "activate").write_text("export ANSIBLE_CONFIG=x\n")
    lines = report.closing(tmp_path, 9, [], {}, ara=True).splitlines()
    assert lines[1:4] == [
        f"  cd {tmp_path}",
        "  . ./activate        # in each new shell",
        f"  export ARA_BASE_DIR={tmp_path}/.k8n/ara",
    ]
    # No export is printed if activate already sets ARA_BASE_DIR.
    (tmp_path / "activate").write_text("export ARA_BASE_DIR=x\n")
    assert "export" not in report.closing(tmp_path, 9, [], {}, ara=True)


def test_cores_and_memory_of_the_control_node_are_detected():
    assert machine.cores() >= 1
    assert machine.memory_mb() > 100


def test_final_init_message_suggests_the_plan_playbook_for_a_deployed_cluster(tmp_path):
    (tmp_path / ".k8n").mkdir()
    (tmp_path / ".k8n/deployed.json").touch()
    text = report.closing(tmp_path, 1, [], {}, False)
    assert "k8n.cluster.plan -b" in text and "site.yml" not in text

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guard for flags and feature gates never passes in silence. The kubelet is a mock script."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.arguments import attempt
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from ansible_collections.k8n.cluster.tests.unit.plugins.action import kubespray_tree

KUBELET = """#!/bin/sh
case $1 in
  --gone=) echo "Error: unknown flag: --gone" >&2; exit 1 ;;
  --killed=) kill -KILL $$ ;;
esac
echo Kubernetes v1.35.4
"""
UNIT = "/etc/systemd/system/kubelet.service"


@pytest.fixture
def kubelet(tmp_path):
    path = tmp_path / "releases/kubelet"
    path.parent.mkdir()
    path.write_text(KUBELET)
    path.chmod(0o755)
    return path


def tried(source, bin_dir, *names):
    trial = {"component": "kubelet", "source": source and str(source), "kind": "flags"}
    return attempt({**trial, "names": names}, str(bin_dir))


@pytest.mark.parametrize("mode", [0o755, 0o644], ids=["in place", "as a copy"])
@pytest.mark.parametrize("bin_dir", [".", "not/created"])
def test_unknown_flag_is_rejected_and_no_file_is_left(tmp_path, kubelet, mode, bin_dir):
    """access(2) denies execution of a file without the bit, as it does on a noexec mount."""
    kubelet.chmod(mode)
    assert tried(kubelet, tmp_path / bin_dir, "known", "gone") == {"rejected": "--gone"}
    assert tried(kubelet, tmp_path / bin_dir, "known") == {"rejected": ""}
    assert os.listdir(tmp_path) == ["releases"]


def test_binary_that_is_killed_or_does_not_start_is_an_error(tmp_path, kubelet):
    assert tried(kubelet, tmp_path, "killed") == {"error": "exit status -9: no output"}
    kubelet.write_text("#!/no/interpreter\n")
    assert tried(kubelet, tmp_path, "gone")["error"].startswith("exit status 127")


@pytest.mark.parametrize(
    ("source", "reason"),
    [
        ("/no/kubelet", "/no/kubelet is not downloaded yet"),
        (None, "the location of the binary is not known before the run"),
        ("example.org/kubelet:1", "containerd is not installed"),
    ],
)
def test_missing_binary_is_unavailable(tmp_path, source, reason):
    assert tried(source, tmp_path, "gone") == {"unavailable": reason}


@pytest.mark.parametrize(
    ("version", "outcome"),
    [
        ("1.35.4", {"rejected": "--gone"}),
        ("1.35", {"unavailable": "/no/kubelet is not downloaded yet"}),
        ("1.36.0", {"unavailable": "/no/kubelet is not downloaded yet"}),
    ],
)
def test_installed_kubelet_of_the_same_version_replaces_the_download(kubelet, version, outcome):
    trial = {"component": "kubelet", "source": "/no/kubelet", "kind": "flags", "names": ["gone"]}
    assert attempt({**trial, "version": version}, str(kubelet.parent)) == outcome


def guard(folder: Path, kubelet: Path, installed: bool, *arguments: str, **more: object):
    """Run the guard locally, with a mock shell that looks for the kubelet's unit in `folder`."""
    kubespray_tree.install(folder)
    shell = folder / "shell"
    shell.write_text(
        f"#!{sys.executable}\nimport os, sys\n"
        f"os.execv('/bin/sh', ['sh', *(each.replace({UNIT!r}, {str(folder / 'unit')!r}) for each in sys.argv[1:])])\n"
    )
    shell.chmod(0o755)
    if installed:
        (folder / "unit").touch()
    variables = {
        "ansible_connection": "local",
        "ansible_python_interpreter": sys.executable,
        "ansible_shell_executable": str(shell),
        "downloads": {"kubelet": {"dest": str(kubelet)}},
        "kubelet_custom_flags": ["--killed=1"],
        **more,
    }
    (folder / "hosts.yml").write_text(yaml.safe_dump({"kube_node": {"hosts": {"n1": variables}}}))
    play = {
        "hosts": "all",
        "gather_facts": False,
        "tasks": [{"k8n.cluster.__internal.guards.argument_guard": None}],
    }
    (folder / "site.yml").write_text(yaml.safe_dump([play]))
    return isolated_ansible.ansible(folder, "playbook", "-i", "hosts.yml", "site.yml", *arguments)


def assert_warned(ran: subprocess.CompletedProcess[str], reason: str) -> None:
    assert ran.returncode == 0, ran.stdout
    assert f"WARNING: kubelet_custom_flags was not tested on n1: {reason}" in ran.stdout


def test_failed_test_stops_an_installed_node_until_it_is_confirmed(tmp_path, kubelet):
    ran = guard(tmp_path, kubelet, True)
    assert ran.returncode == 2
    assert "REFUSED: cannot test kubelet_custom_flags on n1: exit status -9" in ran.stdout
    option = ran.stdout.partition("add: ")[2].partition('"')[0].split()[:2]
    assert_warned(guard(tmp_path, kubelet, True, *option), "exit status -9")


def test_host_without_python_stops_the_run_only_if_it_is_installed(tmp_path, kubelet):
    assert_warned(guard(tmp_path, kubelet, False, ansible_python_interpreter="/no/python"), "")
    ran = guard(tmp_path, kubelet, True, ansible_python_interpreter="/no/python")
    assert "REFUSED: cannot test kubelet_custom_flags on n1" in ran.stdout


def test_variable_that_cannot_be_evaluated_is_reported(tmp_path, kubelet):
    ran = guard(tmp_path, kubelet, True, kubelet_custom_flags=["--gone={{ later_fact }}"])
    assert_warned(ran, "its value is not known before the run")

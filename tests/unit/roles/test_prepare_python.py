# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test which Python the prepare role finds or installs, and its message if it cannot install one."""

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.templates import trusted
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

ROLE = isolated_ansible.CHECKOUT / "roles/prepare"
VARIABLES = yaml.safe_load((ROLE / "vars/main.yml").read_text(encoding="utf-8"))


def templated(name: str, **variables: Any) -> str:
    own = {each: trusted(text) for each, text in VARIABLES.items()}
    return str(Templar(DataLoader(), variables={**own, **variables}).template(own[name]))


def program(path: Path, ends_with: int) -> Path:
    """Write a fake Python that answers the version check with the exit code `ends_with`."""
    path.write_text(f"#!/bin/sh\necho talks\nexit {ends_with}\n", encoding="utf-8")
    path.chmod(0o755)
    return path


def found(folder: Path, interpreter: str = "auto_silent") -> str:
    # Override the default list, which contains the absolute path of the Python in /usr/bin.
    command = templated(
        "_prepare_find_python",
        ansible_python_interpreter=interpreter,
        ansible_interpreter_python_fallback=["python3.11", "python3"],
    )
    environment = {**os.environ, "PATH": str(folder)}
    return subprocess.run(
        ["/bin/sh", "-c", command], env=environment, capture_output=True, text=True, check=False
    ).stdout.strip()


def test_python_that_is_too_old_is_ignored(tmp_path: Path) -> None:
    assert found(tmp_path) == ""
    old = program(tmp_path / "python3", 1)
    assert found(tmp_path) == ""
    # Add a newer Python next to the old python3, as on openSUSE Leap 15. The newer one must be found.
    new = program(tmp_path / "python3.11", 0)
    assert found(tmp_path) == str(new)
    new.unlink()
    old.unlink()
    (tmp_path / "python3").symlink_to(sys.executable)
    assert found(tmp_path) == str(tmp_path / "python3")


def test_only_ansible_python_interpreter_is_checked_if_it_is_set(tmp_path: Path) -> None:
    """On Flatcar, for example, Kubespray installs Python in /opt/bin, and Ansible uses no other interpreter."""
    (tmp_path / "opt").mkdir()
    named = tmp_path / "opt" / "python"
    program(tmp_path / "python3", 0)
    assert found(tmp_path, str(named)) == ""
    program(named, 0)
    assert found(tmp_path, str(named)) == str(named)
    assert found(tmp_path, "/usr/bin/env python3") == str(tmp_path / "python3")


@pytest.mark.parametrize(
    ("system", "manager", "packages"),
    [
        ("debian 13", "apt-get", "python3 python3-apt"),
        ("rocky 10.0", "dnf", "python3"),
        ("opensuse-leap 15.6", "zypper", "python311"),
        ("opensuse-leap 16.0", "zypper", "python3"),
    ],
)
def test_python_packages_depend_on_the_distribution(
    system: str, manager: str, packages: str
) -> None:
    host = {"os": system, "packages": manager}
    assert templated("_prepare_python_packages", __prepare_host=host) == packages


def test_error_for_an_os_without_a_package_manager_suggests_kubespray_to_install_python(
    tmp_path: Path,
) -> None:
    play = {
        "hosts": "localhost",
        "connection": "local",
        "gather_facts": False,
        "vars": {
            "__prepare_host": {"os": "flatcar 4081.2.0", "packages": "", "python": ""},
            "_prepare_route": "root",
            **dict.fromkeys(("prepare_hosts_line", "prepare_hostname", "prepare_cluster_hosts"), False),
            **dict.fromkeys(("prepare_sshd_max_sessions", "prepare_sshd_max_startups")),
            "prepare_python": True,
        },
        "tasks": [{"include_tasks": str(ROLE / "tasks/refuse.yml")}],
    }  # fmt: skip
    (tmp_path / "site.yml").write_text(json.dumps([play]))
    done = isolated_ansible.ansible(tmp_path, "playbook", "site.yml")
    assert (
        "The host has no Python 3.8 or later, and flatcar 4081.2.0 has no supported package manager (apt-get, dnf, "
        "yum, zypper). Install Python manually. On Flatcar and Fedora CoreOS, Kubespray can install it. "
        "For Flatcar, set ansible_python_interpreter: /opt/bin/python.\n"
        "For Flatcar or Fedora CoreOS, run on the control node:\n"
        "  ansible-playbook kubernetes_sigs.kubespray.facts -b\n"
    ) in done.stdout

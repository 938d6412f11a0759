# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the input checks of the roles bundle and bundle_serve. tests/e2e/test_bundle.py covers the rest."""

from __future__ import annotations

import json
import sys
from pathlib import Path

import yaml
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible


def refused(folder: Path, role: str, **variables: str) -> str:
    """Run a role, check that it fails without any change, and return its output."""
    (folder / "home").mkdir()
    play = {
        "hosts": "localhost",
        "gather_facts": True,
        "gather_subset": ["!all", "!min", "distribution"],
        "roles": [f"k8n.cluster.{role}"],
        "vars": {"ansible_python_interpreter": sys.executable, **variables},
    }
    (folder / "site.yml").write_text(json.dumps([play]))
    done = isolated_ansible.ansible(folder, "playbook", "site.yml")
    assert done.returncode == 2 and "changed=0" in done.stdout, done.stdout
    return done.stdout


def test_missing_manifest_and_group_vars_directory_are_reported(tmp_path: Path) -> None:
    folder = tmp_path / "group_vars" / "all"
    said = refused(
        tmp_path,
        "bundle_serve",
        bundle_serve_dir=str(tmp_path),
        bundle_serve_address="10.0.0.5",
        bundle_serve_group_vars=f"{folder}/offline_place.yml",
    )
    assert f"There is no bundle in '{tmp_path}': it has no manifest.json." in said
    assert f"There is no directory {folder} for Kubespray's variables" in said


def test_kubespray_source_with_credentials_is_rejected(tmp_path: Path) -> None:
    source = "https://token@git.example.com/kubespray.git"
    said = refused(
        tmp_path, "bundle", bundle_dir=f"{tmp_path}/bundle", bundle_kubespray_source=source
    )
    assert (
        "k8n_kubespray_source contains credentials, which would be copied into the bundle." in said
    )
    assert not (tmp_path / "bundle").exists()


def test_bundle_role_fails_if_kubespray_is_not_installed(tmp_path: Path) -> None:
    said = refused(tmp_path, "bundle", bundle_dir=f"{tmp_path}/bundle")
    assert "No Kubespray is active, and the bundle's contents depend on its version." in said
    assert not (tmp_path / "bundle").exists()


def test_bundle_serve_writes_the_offline_variables_to_group_vars_all() -> None:
    """group_vars/k8s_cluster is not enough: dedicated etcd hosts are not in that group, but also download files."""
    play = yaml.safe_load((isolated_ansible.CHECKOUT / "playbooks/bundle_serve.yml").read_text())[
        -1
    ]
    path = play["tasks"][-1]["vars"]["bundle_serve_group_vars"]
    assert path == "{{ __k8n_inventory.directory }}/group_vars/all/offline_place.yml"

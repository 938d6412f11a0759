# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test which files of the cluster directory a snapshot covers, and the comparison of a snapshot with the cluster.

Every file that Ansible loads must be either included or listed as missing.
"""

from __future__ import annotations

import pytest
from ansible import context
from ansible_collections.k8n.cluster.plugins.module_utils._host import installed, x509
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import backup
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import loaded
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import closing
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots import (
    cluster_files,
    coverage,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots.options import Options
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import recorded
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.installed import Installed
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._files.test_snapshot_survival import (
    take,
)

SERVER = Installed(
    control_plane=True,
    ca_keys={"kubernetes": x509.ca_keys("ca.crt")},
    service_account_key=installed.service_account_key("sa.pub"),
)


def write(directory, files):
    for name, text in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)


def options(directory, **variables):
    return Options(
        {},
        {"localhost": {"inventory_dir": str(directory), "k8n_snapshot_dir": "kept", **variables}},
    )


def test_each_file_that_ansible_loads_is_included_in_the_snapshot_or_listed_as_missing(
    tmp_path, monkeypatch
):
    prod = tmp_path / "prod"
    sources = {"a": {"1": "-e @hardening.yml"}, "b": {"1": "-e"}, "c": {"1": "-e @extra.json"}}
    held = {
        ".k8n/settings.json": recorded.STATE.dumps(
            recorded.Recorded({}, {}, sources, [])._asdict()
        ),
        "group_vars/etcd.yml": "k8n_workload_gate: gates/storage.yml\n"
        "pem: {{ lookup('file', inventory_dir ~ '/tls/ca.pem') }}",
        "ansible.cfg": "vault_password_file = password.yml",
        **dict.fromkeys(
            (
                "gates/storage.yml",
                "more/hosts",
                "more/host_vars/a",
                "set/extra.json",
                "roles/r/tasks/main.yml",
            ),
            "",
        ),
    }
    write(
        prod,
        {**held, **dict.fromkeys(("tls/ca.pem", "password.yml", "logs/a.log", "README.md"), "")},
    )
    write(tmp_path, dict.fromkeys(("common/all.yml", "up.yml", "creds/token"), ""))
    (prod / "group_vars/all").symlink_to(tmp_path / "common")
    (tmp_path / "common/loop").symlink_to(tmp_path / "common")
    monkeypatch.chdir(prod)
    arguments = {
        "extra_vars": ["@set/extra.json", "@../up.yml"],
        "vault_password_files": ["password.yml"],
    }
    monkeypatch.setattr(context, "CLIARGS", arguments)
    monkeypatch.setattr(loaded.C, "CONFIG_FILE", None)

    files, lacking = loaded.collect(
        options(prod, credentials_dir="../creds"), [str(prod), f"{prod}/more"]
    )
    assert {name.removeprefix(cluster_files.PREFIX) for name in files} == {
        *held,
        "group_vars/all/all.yml",
    }
    assert lacking == [
        f"{tmp_path}/creds",
        f"{prod}/tls/ca.pem",
        f"{tmp_path}/up.yml",
        "-e @hardening.yml",
        "-e b",
    ]
    assert (
        take(tmp_path, 1, attached=files, lacking=lacking)[1].cluster["lacks"].splitlines()
        == lacking
    )


@pytest.mark.parametrize(
    ("changes", "lacks"),
    [
        ({}, []),
        ({"encryption_keys": ["new"]}, ["encryption key"]),
        ({"service_account_key": "new"}, ["service account key"]),
        ({"ca_keys": {"kubernetes": ["new", *x509.ca_keys("ca.crt")]}}, ["Kubernetes CA"]),
    ],
)
def test_cluster_keys_that_changed_after_the_snapshot_are_reported_as_missing_from_it(
    tmp_path, changes, lacks
):
    held = coverage.read(tmp_path, take(tmp_path, 1)[0])
    assert backup.lacking(held, tmp_path, [SERVER._replace(**changes)]) == lacks


def test_running_kubernetes_version_that_differs_from_the_snapshot_is_reported(tmp_path):
    held = coverage.read(tmp_path, take(tmp_path, 1)[0])._replace(kubernetes="1.34.3")
    assert backup.lacking(held, tmp_path, [], ["v1.34.3", "v1.35.4"]) == [
        "Kubernetes version (1.35.4)"
    ]


def test_final_snapshot_is_needed_if_the_settings_file_changed_since_the_last_snapshot(tmp_path):
    assert [closing.is_needed(options(tmp_path), [], each) for each in ("apply", "deploy")] == [
        False,
        True,
    ]
    write(tmp_path, {".k8n/settings.json": "1"})
    take(tmp_path, 1, attached=cluster_files.collect(tmp_path, [])[0])
    assert not closing.is_needed(options(tmp_path), [SERVER], "deploy")
    write(tmp_path, {".k8n/settings.json": "2"})
    assert closing.is_needed(options(tmp_path), [], "apply")


def test_contents_of_an_encrypted_snapshot_are_known_only_if_its_metadata_was_saved(tmp_path):
    path, content = take(tmp_path, 1)
    path.write_bytes(b"age-encryption.org/v1")
    assert coverage.read(tmp_path, path) is None
    coverage.record(tmp_path, path, content)
    assert backup.lacking(coverage.read(tmp_path, path), tmp_path, [SERVER]) == []

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compare the table of known faults with Kubespray's git repository. README.md says how to refresh the table."""

from __future__ import annotations

import subprocess

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.vars.manager import VariableManager
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection, faults
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.variables import (
    KubesprayVariables,
)
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import REPOSITORY, needs_tags

TABLE = faults.table()
each_fault = pytest.mark.parametrize("fault", TABLE, ids=lambda fault: fault.id)
METADATA = ("galaxy.yml", "meta/runtime.yml", "playbooks/ansible_version.yml")


def export(folder, revision, *paths):
    git = ["git", "-C", str(REPOSITORY), "archive", revision, *METADATA, *paths]
    archive = subprocess.run(git, check=True, stdout=subprocess.PIPE).stdout
    folder.mkdir(exist_ok=True)
    subprocess.run(["tar", "-x", "-C", str(folder)], input=archive, check=True)
    return folder


@pytest.fixture(scope="module")
def releases(tmp_path_factory):
    return {
        version: export(tmp_path_factory.mktemp(version), collection.revision(name), "roles")
        for version, name in collection.SUPPORTED.items()
    }


@each_fault
def test_entry_has_a_workaround_a_refusal_or_a_notice(fault):
    is_avoided = bool(fault.variables or fault.skip)
    assert is_avoided or fault.refusal or fault.notice
    assert not (fault.refusal and (is_avoided or fault.notice))
    assert fault.releases == [each for each in collection.SUPPORTED if each in fault.releases]


@needs_tags
@each_fault
def test_fault_is_in_exactly_the_named_releases(fault, releases):
    found = [version for version, root in releases.items() if fault.signature.matches(root)]
    assert found == fault.releases


@needs_tags
@each_fault
def test_fix_removes_the_fault(fault, tmp_path):
    # Ignore the ansible-core version, so that only the commit's own change can make the difference.
    signature = fault.signature._replace(core="")
    assert signature.matches(export(tmp_path / "before", f"{fault.fix}^", "roles"))
    assert not signature.matches(export(tmp_path / "after", fault.fix, "roles"))


@needs_tags
@each_fault
def test_each_skipped_task_exists_in_each_named_release(fault, releases):
    for version in fault.releases if fault.skip else ():
        files = releases[version].glob("roles/**/tasks/**/*.yml")
        names = [
            line.split("- name: ", 1)[1].strip('"')
            for file in files
            for line in file.read_text().splitlines()
            if "- name: " in line
        ]
        assert {*fault.skip} <= {*names}, version


def inventory_of(root, folder, settings, more=""):
    (folder / "hosts").write_text(
        f"[kube_control_plane]\na ip=192.0.2.1\n[etcd]\na\n[kube_node]\nb\n[k8s_cluster]\na\nb\n{more}"
    )
    loader = DataLoader()
    inventory = InventoryManager(loader, [str(folder / "hosts")])
    variables = KubesprayVariables(root, VariableManager(loader, inventory), loader, settings)
    return inventory.get_groups_dict(), variables.of_host


@needs_tags
@pytest.mark.parametrize("version", collection.SUPPORTED)
def test_each_condition_can_be_evaluated_and_the_defaults_are_not_refused(
    version, releases, tmp_path
):
    groups, values_of = inventory_of(releases[version], tmp_path, {})
    values = values_of("a")
    named = [fault for fault in TABLE if version in fault.releases]
    assert [fault.id for fault in named if values.holds(fault.when) is None] == []
    playbooks = {name for fault in TABLE for name in fault.playbooks}
    assert faults.met(releases[version], playbooks, groups, values_of).refusals == {}


@needs_tags
@pytest.mark.parametrize(
    ("version", "playbook", "settings", "expected"),
    [
        ("2.32.0", "cluster", {}, {"etcd_secret_changed": False}),
        ("2.32.1", "cluster", {"ipv6_stack": True}, {}),
        ("2.32.1", "remove_node", {}, {}),
        ("2.32.1", "remove_node", {"reset_nodes": "false"}, {"etcd_access_address": "192.0.2.1"}),
        (
            "2.30.0", "cluster", {"loadbalancer_apiserver_localhost": False},
            {"apiserver_loadbalancer_domain_name": "localhost"},
        ),
    ],
)  # fmt: skip
def test_variables_of_a_run(version, playbook, settings, expected, releases, tmp_path):
    root = releases[version]
    met = faults.met(root, [playbook], *inventory_of(root, tmp_path, settings))
    assert {each["name"]: each["value"] for each in met.variables} == expected


@needs_tags
@pytest.mark.parametrize(("etcd", "count"), [("3.5.26", 0), ("3.6.10", 1)])
def test_recovery_that_would_delete_etcds_data_is_refused(etcd, count, releases, tmp_path):
    root = releases["2.32.1"]
    inventory = inventory_of(root, tmp_path, {"etcd_version": etcd}, "[broken_etcd]\nc\n")
    assert len(faults.met(root, ["recover_control_plane"], *inventory).refusals) == count

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test cluster directories that earlier releases of this collection wrote.

That of 0.3.0 is from an upgrade of eight hosts, that of 0.4.0 from a changed setting, and that of 0.5.0 from three
control plane hosts. A sample's subdirectory state/ stands for .k8n.
"""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import drift
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import selection
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots import coverage
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import recorded
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import model, result, run
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

# Maps each state file to a function that loads it, and returns the text that would be saved again.
RELOAD = {
    "deployed.json": lambda path: deployed.STATE.read(path).text(),
    "hosts.json": lambda path: drift.STATE.dumps({"hosts": drift.STATE.read(path)}),
    "plan.json": lambda path: model.STATE.read(path).text(),
    "plan-result.json": lambda path: result.STATE.dumps(result.STATE.read(path)),
    "settings.json": lambda path: recorded.STATE.read(path).text(),
    "snapshot.json": lambda path: coverage.STATE.dumps(coverage.STATE.read(path)._asdict()),
    "steps.json": lambda path: run.TIMES.dumps({"seconds": run.TIMES.read(path)}),
}


@pytest.fixture(params=["0.3.0", "0.4.0", "0.5.0"])
def directory(request, tmp_path):
    sample = Path(__file__).with_name(f"directory-{request.param}")
    shutil.copytree(sample, tmp_path / "prod", ignore=shutil.ignore_patterns("*.license"))
    (tmp_path / "prod/state").rename(tmp_path / "prod/.k8n")
    return tmp_path / "prod"


def test_state_files_load_without_data_loss(directory):
    stored = {path.name: path.read_text() for path in directory.glob(".k8n/*.json")}
    assert len(stored) >= 4
    assert {name: RELOAD[name](directory) for name in stored} == stored


def test_directory_keeps_its_kubespray_release(directory):
    running = json.loads((directory / ".k8n/deployed.json").read_text())["versions"]["kubespray"]
    assert selection.request(directory, "", "").release == f"v{running}"


@pytest.mark.parametrize("directory", ["0.5.0"], indirect=True)
def test_snapshot_stays_current_when_verify_records_the_cas(directory):
    held = coverage.STATE.read(directory)
    record = deployed.STATE.read(directory)._replace(ca={"etcd": ["ab"], "kubernetes": ["cd"]})
    deployed.STATE.write(directory, record.text())
    assert held.changed_records(directory) == []
    deployed.STATE.write(directory, record._replace(hosts=record.hosts[:2]).text())
    assert held.changed_records(directory) == ["hosts and versions"]


def test_inventory_still_yields_the_deployed_hosts_in_the_same_order(directory, tmp_path):
    ran = subprocess.run(
        [sys.executable, "-m", "ansible", "inventory", "-i", "cluster.k8n.yml", "--list"],
        cwd=directory, env=isolated_ansible.environment(tmp_path), capture_output=True, text=True, check=True,
    )  # fmt: skip
    groups, record = (
        json.loads(ran.stdout),
        json.loads((directory / ".k8n/deployed.json").read_text()),
    )
    for group, key in (
        ("kube_control_plane", "control_plane"),
        ("etcd", "etcd"),
        ("kube_node", "hosts"),
    ):
        assert groups[group]["hosts"] == [each["name"] for each in record[key]]
    assert "WARNING" not in ran.stderr

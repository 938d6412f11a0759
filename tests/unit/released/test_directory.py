# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test a cluster directory that release 0.3.0 of this collection wrote after upgrading eight hosts.

The sample's subdirectory state/ stands for .k8n.
"""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import drift
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import recorded
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import run
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

RELEASED = Path(__file__).with_name("directory-0.3.0")


@pytest.fixture
def directory(tmp_path):
    shutil.copytree(RELEASED, tmp_path / "prod", ignore=shutil.ignore_patterns("*.license"))
    (tmp_path / "prod/state").rename(tmp_path / "prod/.k8n")
    return tmp_path / "prod"


def stored(name):
    return (RELEASED / f"state/{name}.json").read_text()


def test_state_files_written_by_release_0_3_0_load_without_data_loss(directory):
    assert deployed.STATE.read(directory).text() == stored("deployed")
    assert drift.STATE.dumps({"hosts": drift.STATE.read(directory)}) == stored("hosts")
    assert recorded.STATE.dumps(recorded.STATE.read(directory)._asdict()) == stored("settings")
    assert run.TIMES.read(directory) == json.loads(stored("steps"))["seconds"]


def test_inventory_of_release_0_3_0_still_yields_the_deployed_hosts_in_the_same_order(
    directory, tmp_path
):
    ran = subprocess.run(
        [sys.executable, "-m", "ansible", "inventory", "-i", "cluster.k8n.yml", "--list"],
        cwd=directory, env=isolated_ansible.environment(tmp_path), capture_output=True, text=True, check=True,
    )  # fmt: skip
    groups, record = json.loads(ran.stdout), json.loads(stored("deployed"))
    for group, key in (
        ("kube_control_plane", "control_plane"),
        ("etcd", "etcd"),
        ("kube_node", "hosts"),
    ):
        assert groups[group]["hosts"] == [each["name"] for each in record[key]]
    assert "WARNING" not in ran.stderr

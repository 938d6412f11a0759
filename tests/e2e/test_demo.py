# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run `make demo` until the nodes are Ready. This is the deployment that `make test` runs."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys

import _example
import pytest
from _cluster import ADOPT, ROOT, LabCluster, assert_hosts, well
from _drill import change
from _kubernetes import assert_ready, assert_web, items, kubectl

sys.path.insert(0, str(ROOT / "tests" / "demo"))
import demo

pytestmark = pytest.mark.first_day


@pytest.fixture(scope="module")
def output(no_cluster, place):
    try:
        done = subprocess.run(
            [sys.executable, demo.__file__],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
        )  # fmt: skip
        assert done.returncode == 0, done.stdout[-5000:]
        yield done.stdout
    finally:
        # Do not use the demo's --down, which also removes the lab's images.
        demo.stop_servers()
        subprocess.run([*demo.LAB, "down", demo.SPEC], check=True)
    shutil.rmtree(demo.WORK)


@pytest.fixture(scope="module")
def cluster(output, place, tmp_path_factory):
    addresses = [host.removeprefix("node-").replace("-", ".") for host in demo.MISTAKES]
    made = LabCluster(tmp_path_factory.mktemp("demo"), "demo", addresses)
    made.directory, made.image = demo.WORK, place.tools(demo.GATEWAY)
    return made


def test_demo_repairs_the_misconfigured_hosts_and_all_nodes_become_ready(cluster):
    assert_hosts(cluster)
    assert_ready(cluster)


def test_pods_reach_each_other_by_address_and_by_service_name(cluster):
    assert_web(cluster)


def test_demo_output_ends_with_the_node_list_and_the_path_of_a_mode_0600_kubeconfig(output):
    assert "VERIFY: 3 of 3 hosts without findings." in output
    result = output.rpartition("=== Result")[2]
    assert sorted(re.findall(r"^(\S+) +Ready ", result, re.M)) == sorted(demo.MISTAKES)
    kubeconfig = demo.WORK / "artifacts" / "admin.conf"
    assert f"export KUBECONFIG={kubeconfig}" in result
    assert kubeconfig.stat().st_mode & 0o777 == 0o600


def test_example_repository_reports_no_change_on_this_cluster(cluster, tmp_path):
    example = _example.install(tmp_path)
    inventory = example / "inventory"
    shutil.copytree(demo.WORK / "group_vars", inventory / "group_vars", dirs_exist_ok=True)
    shutil.copy(demo.WORK / "cluster.k8n.yml", inventory)
    (inventory / "group_vars/k8s_cluster/settings.yml").unlink()
    _example.succeeds(example, *ADOPT, "--vault-password-file", "vault-password")
    output = _example.site(example, "--limit", "k8s_cluster")
    assert "RESULT: no_changes" in output
    assert _example.recap(output) == dict.fromkeys(cluster.hosts, 0)


def test_restoring_the_latest_snapshot_returns_to_the_state_after_the_last_apply(cluster):
    well(cluster.run(*ADOPT))
    change(cluster, node_labels={"rack": "one"})
    kubectl(cluster, "label nodes --all rack-")
    kubectl(cluster, "create secret generic later")
    given = f"k8n_snapshot=latest k8n_restore_cluster={cluster.called}"
    well(cluster.run("ansible-playbook", "k8n.cluster.restore", "-b", "-e", given))
    assert len(items(cluster, "nodes -l rack=one")) == len(cluster.hosts)
    assert items(cluster, "secrets") == []

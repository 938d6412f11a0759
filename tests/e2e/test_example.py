# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""examples/repository on three cluster hosts and a web server. Their sudo password is the one in its vault.

The tests run in order.
"""

import _example
import pytest
from _example import recap, site
from _kubernetes import items, ready

pytestmark = pytest.mark.first_day

*NODES, WEB = (f"10.107.98.{last}" for last in (11, 12, 13, 21))


@pytest.fixture(scope="module")
def cluster(closed):
    made = closed("e2e-example", [*NODES, WEB])
    for host in made.hosts:
        made.lab("exec", host, "sh", "-c", _example.REQUIRE_PASSWORD)
    made.listed(NODES)
    return made


@pytest.fixture(scope="module")
def example(cluster, place):
    directory = _example.install(cluster.folder)
    _example.connect(directory, cluster.state, NODES, WEB, place.group_vars(cluster.gateway))
    return directory


def set_max_pods(example, count):
    settings = example / "inventory/group_vars/k8s_cluster/settings.yml"
    settings.write_text(settings.read_text().replace("pods: 110", f"pods: {count}"))


def max_pods(cluster):
    return {node["status"]["capacity"]["pods"] for node in items(cluster, "nodes")}


def test_first_run_installs_the_cluster_and_then_configures_the_web_server(cluster, example):
    assert recap(site(example))["web1"] > 0
    assert ready(cluster) == set(cluster.hosts)
    assert [*example.glob("inventory/.k8n/snapshots/*")]


def test_second_run_changes_nothing(example):
    assert {*recap(site(example)).values()} == {0}


@pytest.mark.parametrize("options", ["--limit web", "--tags web", "--skip-tags k8s"])
def test_options_for_the_web_server_leave_the_cluster_alone(cluster, example, options):
    set_max_pods(example, 99)
    output = site(example, *options.split())
    assert "motd : Write the message of the day" in output
    assert "Acquire the lock" not in output
    assert max_pods(cluster) == {"110"}


def test_limit_with_part_of_the_cluster_warns_and_runs_the_later_play(cluster, example):
    output = site(example, "--limit", f"web,{next(iter(cluster.hosts))}")
    assert "The cluster was not compared or changed" in output
    assert "motd : Write the message of the day" in output
    assert max_pods(cluster) == {"110"}


def test_check_mode_shows_the_plan(cluster, example):
    output = site(example, "--check", "--diff")
    assert "kubelet_max_pods: 110 -> 99" in output
    assert any(recap(output).values())
    assert max_pods(cluster) == {"110"}


def test_next_run_applies_the_setting(cluster, example):
    site(example, "--tags", "k8s", "--limit", "k8s_cluster")
    assert max_pods(cluster) == {"99"}


def test_removing_a_host_needs_its_confirmation(cluster, example):
    inventory = example / "inventory/cluster.k8n.yml"
    before = inventory.read_text()
    inventory.write_text(before.replace(f" {NODES[-1]}", "") + f"etcd: [{NODES[0]}]\n")
    done = _example.run(example, *_example.SITE)
    inventory.write_text(before)
    assert done.returncode == 2, done.stdout[-5000:]
    assert "k8n_reset=inventory" in done.stdout
    assert ready(cluster) == set(cluster.hosts)

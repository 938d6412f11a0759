# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Deploy the tag v2.32.0, whose known faults need workarounds, with and without the speed-up callbacks.

In between, deploy again, add and remove a worker, and change a setting.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable

import _measured
import pytest
from _cluster import (
    APPLY,
    DEPLOY,
    PLAN,
    UNPROTECTED,
    UP,
    LabCluster,
    Ran,
    assert_hosts,
    titles,
    well,
)
from _kubernetes import assert_ready, assert_web

RELEASE = "v2.32.0"
ADDRESSES = ["10.107.71.11", "10.107.72.11", "10.107.72.12"]
THIRD = "node-10-107-72-12"
SPEED_UPS = (
    "COMPILED_TEMPLATES",
    "LOADED_FILTERS",
    "CLEANED_FACTS",
    "GROUPED_FORKS",
    "COMPILED_MODULES",
)


def two_hosts(closed: Callable[..., LabCluster], name: str) -> LabCluster:
    made = closed(name, ADDRESSES, RELEASE)
    made.listed(ADDRESSES[:2])
    config = made.directory / "ansible.cfg"
    config.write_text(config.read_text().replace("warnings = false", "warnings = true"))
    return made


@pytest.fixture(scope="module")
def plain(closed: Callable[..., LabCluster], first: Ran) -> Ran:
    """The result of a first deployment without the speed-up callbacks. Its hosts replace those of `cluster`."""
    with pytest.MonkeyPatch.context() as environment:
        for name in SPEED_UPS:
            environment.setenv(f"K8N_{name}", "false")
        return two_hosts(closed, "e2e-tag-plain").run(*UP)


@pytest.fixture(scope="module")
def cluster(closed: Callable[..., LabCluster]) -> LabCluster:
    return two_hosts(closed, "e2e-tag")


@pytest.fixture(scope="module")
def first(cluster: LabCluster) -> Ran:
    return cluster.run(*UP, "-e", f"kubespray_version={RELEASE}")


def test_up_with_the_tag_produces_ready_nodes(cluster: LabCluster, first: Ran) -> None:
    assert "VERIFY: 2 of 2 hosts without findings." in well(first)
    assert "ansible-playbook [core 2.19." in well(cluster.run("ansible-playbook", "--version"))
    assert cluster.recorded()["versions"] == {
        "kubernetes": cluster.versions["kubernetes"], "kubespray": RELEASE.removeprefix("v")
    }  # fmt: skip
    for host in cluster.hosts:
        assert "nameserver 10.233.0.3" in cluster.said(host, "cat /etc/resolv.conf")
    assert_hosts(cluster)
    assert_ready(cluster)
    assert_web(cluster)
    assert _measured.total_off(first.output) < 0.2


def test_tasks_of_this_collection_report_no_change_in_a_second_deploy(
    cluster: LabCluster, first: Ran
) -> None:
    again = cluster.run(*DEPLOY, *UNPROTECTED)
    assert "VERIFY: 2 of 2 hosts without findings." in well(again)
    assert {result.task for result in again.results if result.ours and result.changed} == set()
    assert _measured.total_off(again.output) < 0.2


def test_plan_and_apply_add_a_worker_and_remove_it_again(cluster: LabCluster, first: Ran) -> None:
    cluster.listed(ADDRESSES)
    assert titles(cluster) == [f"Add the worker {THIRD}"]
    applied = cluster.run(*APPLY)
    assert "DONE: 1 of 1 steps" in well(applied)
    assert_ready(cluster)
    _measured.keep(cluster.name, "one worker", applied, len(ADDRESSES), cluster.versions)

    cluster.listed(ADDRESSES[:2])
    assert titles(cluster) == [f"Remove the worker {THIRD}"]
    assert "DONE: 1 of 1 steps" in well(cluster.run(*APPLY, "-e", f"k8n_reset={cluster.called}"))
    assert_ready(cluster)
    assert "PLAN: nothing to do." in well(cluster.run(*PLAN))


def test_changed_kubelet_max_pods_is_applied_by_a_kubespray_run_with_tags(
    cluster: LabCluster, first: Ran
) -> None:
    (cluster.directory / "group_vars/k8s_cluster/z-more.yml").write_text("kubelet_max_pods: 99\n")
    assert " --tags " in well(cluster.run(*PLAN))
    assert "DONE: 1 of 1 steps" in well(cluster.run(*APPLY))
    for host in cluster.hosts:
        assert "maxPods: 99" in cluster.said(host, "sudo cat /etc/kubernetes/kubelet-config.yaml")


def test_this_collection_causes_no_ansible_deprecation_warnings(
    cluster: LabCluster, first: Ran
) -> None:
    logs = "".join(path.read_text() for path in (cluster.directory / "logs").glob("*.log"))
    origins = set(re.findall(r"^\[DEPRECATION WARNING\].*\nOrigin: (.+)", logs, re.M))
    assert origins, "Kubespray causes some"
    assert {origin for origin in origins if "/k8n/cluster/" in origin} == set()


def test_task_results_are_the_same_with_and_without_the_speed_ups(plain: Ran, first: Ran) -> None:
    well(plain)
    # Check that the speed-up callbacks were active: they print this warning if they disable themselves.
    assert "does not support ansible-core" not in first.output
    with_them, without = outcomes(first), outcomes(plain)
    assert (with_them - without, without - with_them) == ({}, {})
    assert with_them.total() > 1500


def outcomes(ran: Ran) -> Counter[tuple[object, ...]]:
    """Count the task results by task, host and outcome, ignoring where the collections are installed."""
    return Counter(
        (each.place.rpartition("/ansible_collections/")[2], each.task, each.host, each.state, each.changed)
        for each in ran.results
    )  # fmt: skip

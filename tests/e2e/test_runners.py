# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Add three workers and then upgrade them, with Ansible running on two remote runner machines.

One runner loses power during the join, and again during the upgrade.
"""

from __future__ import annotations

import re

import _place
import _runners
import pytest
from _cluster import APPLY, PLAN, well
from _drill import steps
from _kubernetes import KUBECTL
from _runners import FIRST, RUNNERS
from _upgrade import assert_upgraded, versions
from stages.upgrades import GATE, PREVIOUS, UPGRADED

NODES, WORKERS = _runners.NODES[:4], _runners.WORKERS[:3]


def use(cluster, place):
    for name, text in place.group_vars(cluster.gateway).items():
        (cluster.directory / "group_vars/k8s_cluster" / name).write_text(text)


@pytest.fixture(scope="module")
def cluster(closed, say):
    made = closed("e2e-runners", NODES + RUNNERS, **_runners.LAYOUT)
    use(made, _place.make(say, kubernetes=PREVIOUS))
    made.set_variables(
        kube_feature_gates=[f"{GATE}=true"],
        # Without this flag, an API server that is stopping waits 30 s for its open watches, which slows the test.
        kube_kubeadm_apiserver_extra_args={"shutdown-send-retry-after": "true"},
    )
    _runners.deploy_first(made)
    return made


@pytest.fixture(scope="module")
def joined(cluster):
    """Join the workers while the first runner loses power, and return the output of apply.

    The second runner is listed twice, so that it runs two batches of hosts at the same time.
    """
    cluster.listed(NODES)
    well(cluster.run(*PLAN))
    installed = "test -e /etc/systemd/system/kubelet.service"
    with _runners.killed(cluster, RUNNERS[0], WORKERS[0], installed):
        ran = _runners.join(cluster, *_runners.option(cluster, [*RUNNERS, RUNNERS[1]]))
    cluster.on(_runners.name(RUNNERS[0]))
    return ran.output


def test_workers_join_even_if_one_runner_host_is_killed_during_its_batch(cluster, joined):
    assert joined.count("LOST: ") == 1
    assert f"Batch replanned from the current node states: {WORKERS[0]} is " in joined
    assert {*_runners.batch_cpu(cluster, RUNNERS[1])} == {*WORKERS}
    for host in cluster.hosts:
        assert cluster.said(host, "ls .ansible/k8n-fence") == ""


def test_upgrade_resumes_with_the_cordoned_node_after_its_runner_host_is_killed(
    cluster, joined, say
):
    place = _place.make(say, kubernetes=UPGRADED)
    assert versions(cluster) == {f"v{PREVIOUS}"}
    use(cluster, place)
    # Remove the feature gate, which the new Kubernetes version rejects. The upgrade must then also remove it from
    # kubeadm's ConfigMaps.
    cluster.set_variables(kube_feature_gates=None)
    serial = ("-e", '{"serial": [1, 2]}')
    assert steps(cluster, *serial)[-1] == ("upgrade",)
    cordoned = f"{KUBECTL} --request-timeout=5s get node {WORKERS[0]} | grep SchedulingDisabled"
    with _runners.killed(cluster, RUNNERS[0], FIRST, cordoned):
        output = well(cluster.run(*APPLY, *serial, *_runners.option(cluster, RUNNERS)))
    assert f"Batch replanned from the current node states: {WORKERS[0]} is cordoned." in output
    lost, repeated, *rest = re.findall(r"^BATCH .*: (.*)$", output, re.MULTILINE)
    assert lost == repeated == WORKERS[0]
    assert re.findall(r"node[-\d]+", " ".join(rest)) == WORKERS[1:]
    assert_upgraded(cluster, place)
    assert steps(cluster) == []

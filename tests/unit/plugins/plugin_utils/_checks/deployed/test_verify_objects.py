# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Deleted API objects: which of them count, and how they are restored."""

from types import SimpleNamespace

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import drift, objects
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Judged, Skipped
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import model
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps import repair

PROXY = "DaemonSet.apps/kube-system/kube-proxy"
BINDING = "ClusterRoleBinding.rbac.authorization.k8s.io/kube-system/system:coredns"
CLUSTER = SimpleNamespace(api_versions={"n1": "v1.35.4"}, part=lambda _host, _name: [])


def test_an_object_of_an_older_kubeadm_may_have_been_removed_by_the_upgrade():
    before = {PROXY: "kubeadm v1.34", BINDING: "applied", "a": "kubeadm v1.34"}
    assert objects.gone(before, {"a": "kubeadm v1.34"}) == {
        PROXY: "kubeadm v1.34",
        BINDING: "applied",
    }
    assert objects.gone(before, {"a": "kubeadm v1.35"}) == {BINDING: "applied"}


@pytest.mark.parametrize(
    ("other", "severity"), [("system_pod_not_running", "block"), ("kubelet_not_running", "warn")]
)
def test_a_missing_object_blocks_only_with_a_problem_that_it_may_explain(other, severity):
    (found,) = objects.evaluate(CLUSTER, [PROXY], [Judged([block(other, "", "")])])
    assert found["severity"] == severity
    assert found["message"].endswith(": DaemonSet kube-proxy.")


def test_the_check_does_not_pass_without_a_record():
    assert [type(each) for each in objects.evaluate(CLUSTER, None, [])] == [Skipped]


def test_the_record_is_read_back_from_hosts_json_with_the_objects_that_are_still_missing():
    entry = objects.to_record(
        {BINDING: "applied", "ConfigMap/kube-system/other": ""}, {PROXY: "kubeadm v1.35"}
    )
    state = drift.STATE.loads(drift.STATE.dumps({"hosts": entry}))
    assert objects.recorded(state) == {BINDING: "applied", PROXY: "kubeadm v1.35"}


def test_the_saved_repair_step_has_the_phases_for_kubeadms_objects_only():
    deleted = [
        drift.Difference(*each, drift.DELETED)
        for each in ((PROXY, "kubeadm v1.35"), (BINDING, "applied"))
    ]
    plan = model.Plan((repair.step({"n1": deleted}),), (), "", "")
    assert model.read(plan.text()).steps[0].phases == ("addon kube-proxy",)

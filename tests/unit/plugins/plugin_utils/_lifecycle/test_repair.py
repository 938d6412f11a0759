# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the plan step that reverts manual changes on hosts by running Kubespray, and the `outcome` of a plan."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.drift import (
    Difference,
    problem,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import (
    health,
    model,
    result,
    text,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.differences import changes
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps import repair
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._lifecycle.step_commands import (
    commands,
)
from recorded_cluster import HEAD, HOSTS, NEW, cluster, planned, record, with_worker

KUBELET = Difference("/etc/kubernetes/kubelet-config.yaml", "maxPods", "is 9 instead of 110")
SCHEDULER = "/etc/kubernetes/manifests/kube-scheduler.yaml"
FOREIGN = Difference("/etc/sysctl.d/99-sysctl.conf", "vm.swappiness", "is new")


def requested(drifted):
    return changes.NOTHING._replace(repair=drifted)


def test_drift_repair_takes_a_snapshot_redeploys_and_can_resume_after_an_interruption():
    saved = planned(cluster(), changed=requested({host: [KUBELET] for host in HOSTS}))
    assert commands(saved.steps[0], [], Path()) == [
        ["k8n.cluster.snapshot"],
        ["k8n.cluster.prepare"],
        ["k8n.cluster.deploy"],
    ]
    rest = planned(cluster(), changed=requested({HEAD: [KUBELET]}))
    assert rest.remainder_of(model.read(saved.text())) == rest


def test_edited_static_pod_manifest_is_repaired_but_a_deleted_one_needs_a_manual_command():
    edited = repair.step({HEAD: [Difference(SCHEDULER, "--v", "is new")]})
    assert edited.variables == {"upgrade_cluster_setup": True}
    gone = [KUBELET, Difference(SCHEDULER, "", "is gone")]
    assert repair.step({HEAD: gone}) is None
    assert problem(gone)["fix"].endswith(
        "kubeadm init phase control-plane scheduler --config /etc/kubernetes/kubeadm-config.yaml"
    )


def test_drift_that_kubespray_does_not_manage_is_not_repaired():
    assert repair.step({HEAD: [FOREIGN]}) is None
    assert "vm.swappiness" in repair.step({HEAD: [KUBELET, FOREIGN]}).effects[-1]


def test_repair_is_allowed_with_a_not_ready_node_only_if_that_node_is_the_drifted_one():
    live = cluster([*HOSTS, NEW], with_worker("False"))
    assert planned(live, known=record(NEW), changed=requested({NEW: [KUBELET]})).steps
    assert not planned(live, known=record(NEW), changed=requested({HEAD: [KUBELET]})).steps


def test_drift_repair_is_postponed_while_the_plan_has_other_steps():
    changed = requested({HEAD: [KUBELET]})
    made = planned(cluster([*HOSTS, NEW]), changed=changed)
    assert [step.what for step in made.steps] == ["add"]
    assert "After you apply the other steps" in "\n".join(
        text.offer(made, repair.step(changed.repair))
    )


def test_plan_outcome_is_no_changes_drifted_unhealthy_changes_or_refused_as_appropriate():
    empty, adding = planned(cluster()), planned(cluster([*HOSTS, NEW]))
    found = [(HEAD, problem([KUBELET]))]
    for outcome, plan, findings in (
        ("no_changes", empty, health.Health(warnings=found)),
        ("drifted", empty, health.Health(drift=found)),
        ("unhealthy", empty, health.Health(found, found)),
        ("changes", adding, health.Health(found)),
        ("refused", adding._replace(refused=(("No.", "Fix."),)), health.HEALTHY),
    ):
        assert result.of(plan, findings, ())["outcome"] == outcome
    assert result.of(empty, health.HEALTHY, (), is_compared=False)["outcome"] == "not_compared"
    headline = next(text.lines(empty, {}, uncompared=["kube_encrypt_token"]))
    assert headline == "PLAN: no steps, but not every setting could be compared."

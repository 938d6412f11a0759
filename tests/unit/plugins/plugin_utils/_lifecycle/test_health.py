# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that a plan without steps reports the health of the recorded cluster."""

from __future__ import annotations

import copy
from dataclasses import replace

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import drift
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.registry import THRESHOLDS
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import health, text
from recorded_cluster import HEAD, RECORDED, cluster, planned

GONE = {HEAD: [drift.Difference("/etc/kubernetes/manifests/kube-scheduler.yaml", "", "is gone")]}


def evaluate(found=None, drifted=None, checks=None, host_checks=None):
    live = replace(cluster(found=found), thresholds=THRESHOLDS)
    return health.evaluate(live, {}, drifted or {}, checks or {}, host_checks or {})


def shown(findings):
    return "\n".join(text.lines(planned(cluster()), {}, found=findings))


def test_plan_for_a_healthy_unchanged_cluster_reports_nothing_to_do():
    assert shown(evaluate()).startswith("PLAN: nothing to do.")


def test_stopped_containerd_is_reported_with_the_severity_configured_for_its_check():
    probe = copy.deepcopy(RECORDED["whole"][HEAD])
    probe["kubelet"]["engine"] = [{"unit": "containerd", "state": "inactive"}]
    found = evaluate({HEAD: probe})
    name = found.blocking[0][1]["id"]
    assert shown(found).startswith(
        f"PLAN: no steps, but the cluster is unhealthy.\n\nUNHEALTHY: {name} on {HEAD}: "
    )
    assert "containerd" in shown(found)
    assert not evaluate({HEAD: probe}, checks={name: "off"}).blocking
    waived = evaluate({HEAD: probe}, host_checks={HEAD: {name: "warn"}})
    assert f"WARNING: {name} on {HEAD}: " in shown(waived)


def test_plan_without_steps_reports_a_deleted_static_pod_manifest_as_drift():
    output = shown(evaluate(drifted=GONE))
    assert output.startswith("PLAN: no steps, but there is drift on 1 host.")
    assert "kube-scheduler.yaml: is gone" in output


def test_plan_lists_failed_health_checks_by_id_and_truncates_a_long_list():
    many = [(host, block(f"new_{n}", "Broken.", "Fix.")) for n in range(12) for host in "ab"]
    output = shown(health.Health(many))
    assert "UNHEALTHY: new_0 on a, b: Broken.\n   Fix." in output
    assert "UNHEALTHY: 2 more." in output
    assert "See 1 warning below." in shown(health.Health(warnings=[("a", warn("x", "X.", "Y."))]))

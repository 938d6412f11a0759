# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that no plan step runs the Kubespray task that deletes the cert-manager namespace."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import model, run
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.risks import cert_manager
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.rollback import child
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps import (
    add,
    join,
    repair,
    settings,
    upgrade,
)

UPDATE = ["k8n.cluster.kubespray", "--tags", "cert-manager", "--skip-tags", "upgrade"]


def runs(step, directory):
    (directory / ".k8n").mkdir(exist_ok=True)
    saved = model.Plan((cert_manager.protected(step, "pki"),), (), "", "").text()
    calls = []

    def call(words):
        if words[0] == child.GUARDED:
            request = json.loads(Path(words[-1][1:]).read_text())[child.REQUEST]
            words = [request["playbook"], *words[1:-2]]
        calls.append(words)

    run.execute(model.read(saved).steps, [], directory, call, print)
    return [each for each in calls if each[0].endswith(("deploy", "kubespray"))]


@pytest.mark.parametrize(
    "step",
    [
        add.Add(("a",), "cluster"),
        join.Join(("a",), "cluster"),
        repair.Repair(("a",), "cluster"),
        settings.Settings(("a",), "cluster", tags="apps,facts"),
        settings.Settings(("a",), "cluster", rolling=True),
        upgrade.Upgrade(("a",), "upgrade_cluster"),
    ],
)
def test_cert_manager_role_runs_once_and_skips_the_task_that_deletes_its_namespace(step, tmp_path):
    *others, last = runs(step, tmp_path)
    assert {"--skip-tags cert-manager" in " ".join(each) for each in others} == {True}
    assert last == UPDATE


@pytest.mark.parametrize(
    "step", [add.Add(("a",), "scale"), settings.Settings(("a",), "cluster", tags="kubelet")]
)
def test_step_that_does_not_include_cert_manager_gets_no_extra_kubespray_run(step, tmp_path):
    assert len(runs(step, tmp_path)) == 1

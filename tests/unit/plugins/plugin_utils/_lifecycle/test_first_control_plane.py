# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the plan after the first control plane host has left the inventory.

tests/e2e/stages/stacked/lost_hosts.py applies such a plan.
"""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.mistakes import Mistakes
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import run
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._lifecycle.step_commands import (
    commands,
)
from recorded_cluster import HEAD, HOSTS, NEW, RECORDED, cluster, ip, planned, record, with_worker

KNOWN = record(NEW)._replace(control_plane=(deployed.Member(NEW, ip(NEW)), *record().control_plane))


def dead_first() -> dict[str, Any]:
    found = with_worker("Unknown")
    found[HEAD]["kubernetes"]["nodes"][-1]["roles"] = ["control-plane"]
    return found


def test_another_host_becomes_first_control_plane_host_before_the_dead_one_is_removed(
    tmp_path: Path,
) -> None:
    made = planned(cluster(found=dead_first()), known=KNOWN)
    assert [step.title for step in made.steps] == [
        f"Make {HEAD} the first control plane host",
        f"Remove the dead control plane host {NEW}",
    ]
    assert commands(made.steps[0], [], tmp_path) == [
        ["k8n.cluster.snapshot", "--limit", HEAD],
        ["k8n.cluster.__internal.api_endpoint", "--limit", HEAD],
    ]


def test_new_first_control_plane_host_is_saved_so_that_a_failed_apply_can_resume(
    tmp_path: Path,
) -> None:
    (tmp_path / ".k8n").mkdir()
    (tmp_path / deployed.FILE).write_text(KNOWN.text())
    inventory = cluster(found=dead_first())
    saved = planned(inventory, known=KNOWN)
    assert run.run(saved, [], tmp_path, lambda words: words[0] == "k8n.cluster.kubespray", print)
    now = planned(inventory, known=deployed.read(tmp_path, Mistakes()))
    assert now.steps == saved.steps[1:]
    assert now.remainder_of(saved) == now


def test_first_control_plane_host_is_not_removed_if_kubelets_use_only_its_api_server() -> None:
    worker = json.loads(json.dumps(RECORDED["whole"][HOSTS[0]]))
    worker["kubelet"]["login"]["server"] = f"https://{ip(NEW)}:6443"
    made = planned(cluster(found={**dead_first(), HOSTS[0]: worker}), known=KNOWN)
    assert made.steps == ()
    assert made.refused[0][0] == (
        f"{NEW} stays the first control plane host: the kubelets of {HOSTS[0]} use no other API server."
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The life cycle of the default cluster."""

from __future__ import annotations

import os

import _default
import pytest
from _life import Stage, living
from _sequences import OPERATIONS, encrypt, play
from stages import (
    control_plane,
    encryption,
    evidence,
    guards,
    harness,
    installation,
    maintenance,
    protections,
    recovery,
    rollback,
    settings,
    upload,
    verification,
    workers,
)

STAGES = [
    Stage(installation.up, checkpoint=True),
    Stage(protections.site_with_a_bad_secret),
    Stage(protections.every_entry_point),
    Stage(control_plane.replace_member, branch=True),
    Stage(control_plane.api_address_added_later, branch=True),
    Stage(settings.manual_edits, branch=True),
    Stage(settings.kubelet_setting_in_waves),
    Stage(control_plane.failed_join),
    Stage(recovery.restore_latest, branch=True),
    Stage(encryption.encrypt, checkpoint=True),
    Stage(encryption.old_snapshot_and_saved_key, branch=True),
    Stage(encryption.old_snapshot_without_the_key, branch=True),
    Stage(recovery.lost_control_plane),
    Stage(workers.add_used_worker),
    Stage(workers.remove_worker),
    Stage(settings.leftovers, branch=True),
    Stage(settings.leftover_objects),
    Stage(settings.narrow_settings),
    Stage(rollback.bad_api_server_setting),
    Stage(rollback.bad_runtime_spec),
    Stage(rollback.bad_flannel_setting),
    Stage(settings.feature_gate_and_addon),
    Stage(upload.uploaded_snapshot),
    Stage(guards.guards),
    Stage(verification.workload_test),
    Stage(verification.starting_pod),
    Stage(evidence.evidence_of_hosts),
    Stage(evidence.deleted_objects),
    Stage(maintenance.renew),
    Stage(maintenance.drains_of_an_upgrade),
    Stage(maintenance.maintain),
    Stage(recovery.power_loss),
    Stage(recovery.reinstalled_member),
    Stage(recovery.deleted_key),
    Stage(recovery.damaged_database),
    Stage(recovery.restore_in_place),
    Stage(recovery.directory_of_the_last_release),
    Stage(recovery.snapshot_of_the_last_release),
    Stage(recovery.etcd_ca_replaced_by_kubespray),
    Stage(recovery.no_snapshot),
    Stage(installation.reset_and_deploy),
]


@pytest.fixture(scope="module")
def life(no_cluster, kubespray, say):
    with living(_default.described(say, has_mixed_hosts=True), STAGES, say) as made:
        yield made


@pytest.mark.parametrize("stage", STAGES, ids=lambda stage: stage.name)
def test_stage(life, stage):
    life.run(stage)


def test_every_e2e_invariant_check_fails_on_a_deliberately_broken_cluster(life):
    life.go_to(STAGES[0])
    assert harness.break_everything(life.leave()) == {
        "objects", "secret", "volume", "kubeconfig", "downtime", "service", "verify", "plan",
        "cordon", "lock", "snapshot",
    }  # fmt: skip


@pytest.mark.parametrize("seed", os.environ.get("K8N_E2E_SEEDS", "1 2").split())
def test_sequence(life, say, seed):
    """Run a random sequence of operations and faults. An even seed starts from the stage that encrypts Secrets."""
    is_plain = int(seed) % 2
    life.go_to(STAGES[0] if is_plain else Stage(encryption.encrypt, checkpoint=True))
    play(life, say, seed, (*OPERATIONS, encrypt) if is_plain else OPERATIONS)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The life cycle of a cluster with three control plane hosts that starts on the previous Kubespray release."""

from __future__ import annotations

import pytest
from _life import Stage, living
from _release import missing
from _stacked import StackedCluster
from _upgrade import OLD
from stages import guards, rollback
from stages.stacked import (
    bad_values,
    etcd,
    lost_hosts,
    maintenance,
    members,
    rebuild,
    settings,
    upgrade,
)

STAGES = [
    Stage(upgrade.deploy_previous_release, checkpoint=True),
    Stage(guards.cert_manager_of_the_previous_release, branch=True),
    Stage(upgrade.upgrade, checkpoint=True),
    Stage(maintenance.maintain),
    Stage(settings.rolling_api_setting),
    Stage(rollback.bad_api_server_setting),
    Stage(rollback.kept_for_debugging),
    Stage(rollback.cpu_manager_policy, branch=True),
    Stage(bad_values.bad_controller_manager_setting),
    Stage(bad_values.bad_containerd_setting),
    Stage(bad_values.bad_coredns_setting),
    Stage(rollback.bad_flannel_setting),
    Stage(bad_values.bad_scheduler_setting),
    Stage(bad_values.bad_etcd_setting),
    Stage(settings.imported_apply),
    Stage(settings.apply_in_a_terminal),
    Stage(settings.batches),
    Stage(etcd.one_member_without_data),
    Stage(etcd.two_members_without_data),
    Stage(etcd.last_member_destroyed_by_kubespray),
    Stage(etcd.expired_certificates),
    Stage(rebuild.restore_in_place),
    Stage(members.two_workers_join_and_one_dies, checkpoint=True),
    Stage(lost_hosts.first_host_down),
    Stage(lost_hosts.first_host_replaced, branch=True),
    Stage(lost_hosts.first_host_and_worker_reinstalled),
    Stage(lost_hosts.one_left_of_three, branch=True),
    Stage(rebuild.rebuild),
    Stage(members.add_control_plane_host, branch=True),
    Stage(members.retire_the_first_host),
]


@pytest.fixture(scope="module")
def life(no_cluster, place, say):
    if why := missing(OLD):
        pytest.skip(why)
    with living(StackedCluster(place, say), STAGES, say) as made:
        yield made


@pytest.mark.parametrize("stage", STAGES, ids=lambda stage: stage.name)
def test_stage(life, stage):
    life.run(stage)

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One bad value for each of six components. A model chose them without knowing how the rollback works."""

from __future__ import annotations

from _stacked import CONTROL_PLANE

from ..rollback import killed_rollback, refused, rolled_back

ALL = len(CONTROL_PLANE)
PROFILE = {
    "schedulerName": "bin-packing",
    "pluginConfig": [
        {"name": "NodeResourcesFit", "args": {"scoringStrategy": {"type": "MostAllocated"}}}
    ],
}


def bad_controller_manager_setting(cluster):
    """The rollback is killed after its first host."""
    deadline = {"kube_controller_manager_leader_elect_renew_deadline": "30s"}
    killed_rollback(cluster, deadline, "leaseDuration must be greater than renewDeadline")


def bad_containerd_setting(cluster):
    """These values never reach a host, because preflight refuses them."""
    for variables in ({"containerd_default_runtime": "crun"}, {"containerd_extra_args": "[debug"}):
        refused(cluster, variables)


def bad_etcd_setting(cluster):
    """The member is healthy, but rejects most writes.

    The API server retries a write that is too large, and may report the retry's error instead of etcd's.
    """
    rolled_back(cluster, {"etcd_max_request_bytes": "1536"}, "workload_not_created", hosts=ALL)


def bad_scheduler_setting(cluster):
    """Nothing fails until the last scheduler with the default profile is gone."""
    rolled_back(cluster, {"kube_scheduler_profiles": [PROFILE]}, "schedul", hosts=ALL)


def bad_coredns_setting(cluster):
    """CoreDNS stays ready, but resolves only one namespace."""
    rolled_back(
        cluster, {"coredns_kubernetes_extra_opts": ["namespaces production"]}, "dns", hosts=ALL
    )

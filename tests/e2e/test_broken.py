# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Inject every fault in faults/ into a deployed cluster. verify must report each, and its fix must work."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

import pytest
from _cluster import LabCluster
from _faults import KEEP, Broken, Fault, names
from _kubernetes import whole
from _shared import three

pytestmark = pytest.mark.first_day

# Each string names faults that are injected together, which saves half an hour. They must not hide each other or block
# each other's fixes, because verify must still report each under its expected check and host. The faults of one string
# are assigned alternately to the two workers.
TOGETHER = (
    "forwarding_dropped kubelet_port_dropped disabled_at_boot cloud_taint_left",
    "large_vxlan_dropped node_ports_dropped aggregated_api_gone replicaset_controller_unbound",
    "kube_proxy_frozen cni_binary_removed",
    "api_dropped_for_pods no_free_pod_slot",
    "vxlan_dropped",
    "scheduler_removed",
    "admission_denies_pods",
    # None of the faults in the next string stops a component, so many can be combined.
    "certificate_past certificate_soon node_cordoned clock_ahead registry_gone policy_before_dns "
    "budget_allows_nothing image_not_there",
    "kubelet_stopped kubelet_in_a_loop etcd_stopped",
    "kubelet_hangs containerd_stopped webhook_refuses_everything",
    # The faults kubelet_newer and kubelet_older leave the kubelets running, and only change the version that they
    # report.
    "kubelet_newer kubelet_older flannel_gone kube_proxy_gone",
    "api_server_out_of_reach wrong_token",
    # node_tainted can be combined with coredns_at_zero: with CoreDNS scaled to zero, the taint has no pod to evict.
    "disk_pressure node_tainted coredns_at_zero",
    "api_server_in_a_loop",
    "etcd_no_space",
    # The faults that delete or re-register a node come last: if their fixes fail, the cluster stays broken for later
    # tests.
    "node_deleted registered_anew",
    "registered_anew_same_range",
)


def made_at_once() -> list[list[Fault]]:
    """Return the groups of faults to inject together.

    If K8N_KEEP_PROBES is set, each fault is a group of its own, because the unit tests need data recorded per fault.
    """
    together = [] if KEEP else [line.split() for line in TOGETHER]
    alone = [[name] for name in names() if not any(name in each for each in together)]
    return [
        [Fault(name, number % 2) for number, name in enumerate(each)]
        for each in [*together, *alone]
    ]


@pytest.fixture(scope="module")
def broken(closed: Callable[..., LabCluster]) -> Broken:
    cluster = whole(three(closed))
    groups = cluster.groups()
    control_plane = groups["kube_control_plane"][0]
    members = [host for host in groups["etcd"] if host not in groups["kube_control_plane"]]
    return Broken(cluster, control_plane, *reversed(members))


@pytest.fixture
def healed(broken: Broken, request: pytest.FixtureRequest) -> Iterator[Sequence[Fault]]:
    yield request.param
    broken.heal(request.param)


def test_verify_reports_no_problems_on_a_healthy_cluster(broken: Broken) -> None:
    broken.is_whole("whole")


@pytest.mark.parametrize(
    "healed", made_at_once(), indirect=True, ids=lambda faults: "+".join(each.name for each in faults)
)  # fmt: skip
def test_verify_reports_injected_faults_and_its_suggested_fixes_repair_them(
    broken: Broken, healed: Sequence[Fault]
) -> None:
    broken.is_whole()
    broken.inject(healed)

    found = broken.are_found(healed)

    broken.cure(healed, found)

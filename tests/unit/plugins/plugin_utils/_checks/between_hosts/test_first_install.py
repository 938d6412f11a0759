# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the findings that between_check derives from other hosts, and the host variables it reads."""

from __future__ import annotations

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.k8n.cluster.plugins.action.__internal.preflight.between_check import (
    ActionModule,
)
from ansible_collections.k8n.cluster.plugins.module_utils._host.api_endpoint import (
    keepalived_manages,
)
from ansible_collections.k8n.cluster.plugins.module_utils._problems import warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import (
    check as between,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Judged
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import network
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.values import Values
from ansible_collections.k8n.cluster.plugins.plugin_utils._report.model import build

ABSENT = {"state": "absent"}
CALICO = {
    "kube_network_plugin": "calico", "ipv4_stack": True, "ipv6_stack": True,
    "kube_pods_subnets": "10.233.64.0/18,fd01::/64",
}  # fmt: skip


class HostVars(list):
    """A fake hostvars that records which hosts are read."""

    def __getitem__(self, host):
        self.append(host)
        return {"group_names": []}


def compare(found, variables=None, batch=False):
    arguments = {
        "probes": {host: {"host": each} for host, each in found.items()},
        "settings": {"network": network.read(Values(variables or {}, DataLoader()))},
        "batch": batch,
    }
    task_vars = {
        "groups": {"kube_control_plane": ["cp"], "kube_node": ["w"]},
        "hostvars": HostVars(),
    }
    return {**ActionModule.act(None, arguments, task_vars), "read": task_vars["hostvars"]}


@pytest.mark.parametrize(
    ("variables", "ran", "fixes"),
    [
        ({"calico_pool_cidr": "10.233.0.0/16"}, False, ["Set calico_pool_cidr: 10.233.64.0/18."]),
        ({"calico_pool_cidr_ipv6": "fd02::/64"}, False, ["Set calico_pool_cidr_ipv6: fd01::/64."]),
        ({"calico_pool_cidr": "10.9.0.0/16"}, True, []),
        ({"calico_pool_cidr": "10.9.0.0/16"}, None, []),
        ({"calico_pool_cidr": "10.233.64.0/18"}, False, []),
        ({"calico_pool_cidr": "10.233.64.0/20"}, False, []),
        ({"calico_pool_cidr": "10.9.0.0/16", "kube_network_plugin": "flannel"}, False, []),
    ],
)
def test_calico_pool_outside_the_pod_subnet_blocks_only_the_first_deployment(variables, ran, fixes):
    problems = compare({"cp": {"kubeadm": {"ran": ran}}}, CALICO | variables)["cluster"]["problems"]
    assert [each["fix"] for each in problems if each["severity"] == "block"] == fixes


@pytest.mark.parametrize(
    ("endpoints", "blocked"),
    [
        ({"cp": ABSENT, "w": ABSENT}, ["cp", "w"]),
        ({"cp": {**ABSENT, "keepalived": True}, "w": ABSENT}, []),
        ({"cp": {"state": "open"}, "w": ABSENT}, ["w"]),
        ({"cp": {**ABSENT, "virtual": True}}, []),
        ({"w": ABSENT}, []),
    ],
)
def test_missing_api_load_balancer_blocks_unless_a_cluster_host_may_provide_its_address(
    endpoints, blocked
):
    hosts = compare({host: {"api_endpoint": each} for host, each in endpoints.items()})["hosts"]
    assert [
        (host, each["id"], each["severity"]) for host in hosts for each in hosts[host]["problems"]
    ] == [(host, "api_endpoint_unreachable", "block") for host in blocked]


@pytest.mark.parametrize(
    ("started_by", "config", "expected"),
    [
        ("proc/7/comm", "virtual_ipaddress { 192.0.2.9/24 }", True),
        ("etc/kubernetes/manifests/keepalived.yaml", "virtual_ipaddress { 192.0.2.9 }", True),
        ("proc/7/comm", "include conf.d/*", True),
        ("proc/7/comm", "virtual_ipaddress { 192.0.2.90 } ! 192.0.2.9", False),
        ("nothing", "virtual_ipaddress { 192.0.2.9 }", False),
    ],
)
def test_virtual_ip_is_attributed_to_keepalived_only_if_it_runs_and_may_manage_that_ip(
    started_by, config, expected, tmp_path
):
    for name, text in ((started_by, "keepalived\n"), ("etc/keepalived/keepalived.conf", config)):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    assert keepalived_manages(["192.0.2.9"], tmp_path) is expected


@pytest.mark.parametrize(("batch", "read"), [(True, ["w"]), (False, ["cp", "w"])])
def test_hostvars_are_read_once_per_host_and_in_a_batch_only_for_the_hosts_of_that_batch(
    batch, read
):
    assert compare({"w": {"network": {}}}, batch=batch)["read"] == read


def reported(endpoint, ran):
    """Return the severities in the report of a host whose own check has warned of the endpoint."""
    found = {"cp": {"api_endpoint": endpoint, "kubeadm": {"ran": ran}}}
    own = Judged([warn("api_endpoint_unreachable", "Of the host.", "Fix it.")]).as_result()
    report = build({"cp": own}, {}, between=[between.check(found, {}, 1, control_plane=["cp"])])
    return [row.severity for row in report.rows if row.problem["id"] == "api_endpoint_unreachable"]


def test_an_unreachable_load_balancer_is_reported_once():
    assert reported({"state": "absent"}, False) == ["block"]


def test_a_virtual_ip_that_responds_blocks_only_a_new_cluster():
    endpoint = {"state": "refused", "virtual": True}
    assert [reported(endpoint, ran) for ran in (False, True)] == [["block"], ["warn"]]

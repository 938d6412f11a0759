# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that the real Kubespray's assertions about Calico are evaluated with the live pools."""

from __future__ import annotations

import json

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.observation import Host
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.risks import calico
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.settings import Settings
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import needs_kubespray
from test_effects import history

pytestmark = needs_kubespray
POOL = {"blockSize": 26, "cidr": "10.233.64.0/18", "ipipMode": "Never", "vxlanMode": "Always"}


def replace_filter(monkeypatch, replacement):
    real = calico.conditions

    def mock(entry):
        return [each.replace("ansible.utils.ipaddr('net')", replacement) for each in real(entry)]

    monkeypatch.setattr(calico, "conditions", mock)


@pytest.fixture(autouse=True)
def _mock_ipaddr(monkeypatch):
    """The unit tests have no ansible.utils. Its filter leaves a network in normal form unchanged."""
    replace_filter(monkeypatch, "string")


def test_assertion_that_cannot_be_evaluated_does_not_count_as_passed(monkeypatch):
    monkeypatch.undo()
    replace_filter(monkeypatch, "missing_filter")
    (line,) = find({}).lines
    assert "could not be evaluated" in line


def find(changed, steps=None, name="default-pool", version=None, **variables):
    live = {"pools": {"default-pool": POOL, name: POOL | changed}, "version": version}
    return calico.find(history(variables, variables), "one", {"one": {"calico": live}}, steps)


def test_pool_of_a_new_cluster_passes():
    assert find({}, version="v3.31.5") == ([], [])


@pytest.mark.parametrize(
    ("field", "value", "variable"),
    [
        ("vxlanMode", "CrossSubnet", "calico_vxlan_mode"),
        ("ipipMode", "Always", "calico_ipip_mode"),
        ("blockSize", 24, "calico_pool_blocksize"),
        ("cidr", "10.233.64.0/19", "calico_pool_cidr"),
    ],
)
def test_the_live_value_is_named_and_then_accepted(field, value, variable):
    ((message, fix),) = find({field: value}).refusals
    assert f"has {field} {value}, but the inventory gives {POOL[field]}." in message
    pasted = yaml.safe_load(fix.removeprefix("Set ").rstrip("."))
    assert pasted == {variable: value}
    assert not find({field: value}, **pasted).refusals


@pytest.mark.parametrize(
    ("playbook", "tags", "stops"),
    [
        ("scale", "", True),
        ("upgrade_cluster", "", True),
        ("cluster", "kubelet", False),
        ("remove_node", "", False),
    ],
)
def test_only_a_step_that_runs_the_assertion_is_refused(playbook, tags, stops):
    assert bool(find({"blockSize": 24}, [Settings((), playbook, tags=tags)]).refusals) is stops


def test_other_pools_and_disabled_assertions_are_ignored():
    assert not find({"blockSize": 24}, name="own").refusals
    assert find({"blockSize": 24}, name="own", calico_pool_name="own").refusals
    assert not find({"blockSize": 24}, ignore_assert_errors=True).refusals


def test_ipv6_pool_that_differs_is_refused():
    pool = {"blockSize": 122, "cidr": "fd00::/112", "vxlanMode": "Never"}
    given = {"ipv6_stack": True, "calico_pool_cidr_ipv6": "fd00::/112"}
    found = find(pool, name="default-pool-ipv6", **given)
    ((_message, fix),) = found.refusals
    assert fix == "Set calico_vxlan_mode_ipv6: Never."


def test_calico_that_is_too_old_is_refused():
    ((message, _fix),) = find({}, version="v3.1.0").refusals
    assert "Calico v3.1.0 is installed, but calico_min_version_required is" in message


def test_template_from_a_host_is_neither_evaluated_nor_suggested():
    assert "42" not in str(found := find({"vxlanMode": "{{ 6 * 7 }}"})) and "{{" not in str(found)


@pytest.mark.parametrize(("plugin", "lines"), [("calico", 1), ("flannel", 0)])
def test_unreadable_pools_are_not_checked(plugin, lines):
    given = {"kube_network_plugin": plugin}
    found = calico.find(history(given, given), "one", {"one": {"calico": {"pools": None}}})
    assert not found.refusals
    assert ["Not checked" in line for line in found.lines] == [True] * lines


def test_probe_reads_the_pools_and_the_version(tmp_path):
    host = Host({"bin_dir": str(tmp_path), "kube_config_dir": str(tmp_path)})
    assert host.cluster_state()["calico"] == {"pools": None, "version": None}
    listed = json.dumps({"items": [{"metadata": {"name": "a"}, "spec": POOL}]})
    program = tmp_path / "calicoctl.sh"
    program.write_text(
        f"#!/bin/sh\n[ $1 = version ] && echo 'Client Version:    v3.31.5' || echo '{listed}'"
    )
    program.chmod(0o755)
    assert host.cluster_state()["calico"] == {"pools": {"a": POOL}, "version": "v3.31.5"}

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests that a crash or timeout affects only the checks involved, and blocks if one of those checks could block."""

from __future__ import annotations

from collections import defaultdict

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host import collect, failures
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import isolation, levels
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import (
    check,
    clones,
    sizes,
    subnets,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node import (
    resolved,
    run,
    versions,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import (
    judge,
    kubeadm,
    ports,
    system,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host.answer import Answer, take
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Host,
    Judged,
    by_place,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.registry import (
    REGISTRY,
    THRESHOLDS,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import (
    ahead,
    wanted,
    wrong,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import (
    versions as kubespray_versions,
)

HOST = Host("n1", frozenset({"kube_control_plane"}), thresholds=THRESHOLDS)


def crash(*_args):
    raise KeyError("hunter2")


def failed(findings, kind="check_crashed"):
    """Return the severity and the affected check ids of each problem whose id is `kind`."""
    return [
        (each["severity"], each["message"].rpartition("Not checked: ")[2][:-1].split(", "))
        for each in findings
        if isinstance(each, dict) and each["id"] == kind
    ]


def test_crash_in_a_check_is_reported_as_an_internal_bug_without_the_exception_text():
    line = crash.__code__.co_firstlineno + 1
    reason = f"Internal error, a bug in k8n.cluster: KeyError at _checks/test_isolation.py:{line}."
    assert list(isolation.isolated("swap_on", crash)) == [
        ("swap_on", reason),
        block(
            "check_crashed",
            f"{reason} Not checked: swap_on.",
            "Report this message at https://github.com/k8n/cluster/issues. To continue without the result, set "
            'k8n_checks: {"swap_on": "warn"}.',
        ),
    ]


@pytest.mark.parametrize("report", [isolation.crashed, isolation.timed_out])
@pytest.mark.parametrize(
    ("ids", "configured", "expected"),
    [
        (["locale_missing"], {}, ["warn"]),
        (["locale_missing", "swap_on"], {}, ["block"]),
        (["default_route_missing"], {}, ["block"]),
        (["locale_missing"], {"locale_missing": "block"}, ["block"]),
        (["locale_missing", "swap_on"], {"swap_on": "off"}, ["warn"]),
        (["swap_on"], {"swap_on": "warn"}, ["warn"]),
        (["swap_on"], {"swap_on": "off"}, []),
        (["swap_on"], {"check_crashed": "warn", "check_timed_out": "warn"}, ["warn"]),
    ],
)
def test_crash_or_timeout_blocks_only_if_one_of_the_affected_checks_could_block(
    report, ids, configured, expected
):
    judged = Judged().add((), report(ids, "text from a host. Not checked: apt_locked"))
    assert [each["severity"] for each in levels.apply(judged, configured).problems] == expected


def test_crash_is_reported_for_every_host_with_affected_checks():
    problem = block("swap_on", "Found.", "Fix it.")

    def evaluate():
        yield "n1", problem
        crash()

    places = {"n1": "swap_on", "n2": [REGISTRY["swap_on"]], "(cluster)": ()}
    found = by_place(isolation.isolated_by_place(places, evaluate))

    assert list(found) == ["n1", "n2"]
    assert (found["n1"][0], found["n2"][0].id) == (problem, "swap_on")
    assert failed(found["n1"]) == failed(found["n2"]) == [("block", ["swap_on"])]


@pytest.mark.parametrize(
    ("function", "name"),
    [("_os", "os_unsupported"), ("_memory", "memory_low"), ("_swap", "swap_on")],
)
def test_crash_in_one_host_check_does_not_change_the_results_of_the_others(
    monkeypatch, function, name
):
    answer = Answer(True, None, {"system": {**collect.system.collect({}), "cpus": 1}}, {})
    before = judge.judge(answer, HOST)
    monkeypatch.setattr(system, function, crash)

    after = judge.judge(answer, HOST)

    assert failed(after.problems) == [("block", [name])]
    assert "cpu_low" in [each["id"] for each in after.problems]
    assert set(after.passed) == set(before.passed) - {name}


def test_crash_while_building_the_data_request_for_a_check_is_reported_as_blocking(monkeypatch):
    monkeypatch.setattr(ports, "wants", crash)
    assert "ports" not in judge.wants(HOST)
    judged = judge.judge(Answer(True, None, {"ports": {"taken": []}}, {}), HOST)
    assert failed(judged.problems) == [("block", ["port_taken"])]


@pytest.mark.parametrize("name", collect.PARTS)
def test_crash_in_any_data_collector_on_the_host_is_reported_and_its_checks_do_not_pass(name):
    answer = take(collect.collect({}, {name: collect.Part(crash)}), collect.PARTS)
    judged = judge.judge(answer, HOST)

    ((_severity, ids),) = failed(judged.problems)
    assert set(ids) <= REGISTRY.keys() - set(judged.passed)
    assert "hunter2" not in str(judged)


def test_timeout_of_the_whole_data_collection_on_a_host_yields_one_blocking_finding():
    judged = judge.judge(Answer(False, None, {}, {"": f"{failures.TIMEOUT}too slow"}), HOST)

    ((severity, ids),) = failed(judged.problems, "check_timed_out")
    assert (severity, judged.passed) == ("block", [])
    assert {"firewall_active", *(each.id for each in (*clones.CHECKS, *subnets.CHECKS))} <= set(ids)


def test_timeout_while_reading_the_kubeadm_state_or_component_versions_blocks():
    timeouts = {"initialized": "slow", "versions": "slow"}
    state = defaultdict(
        bool, ran=True, without_network=True, versions={"etcd": None}, timeouts=timeouts
    )
    findings = [*kubeadm.judge(state, HOST), *ahead.judge(wanted.wanted_by({}, {}, {}), state)]
    assert failed(findings, "check_timed_out") == [
        ("block", ["kubeadm_init_unfinished", "network_plugin_unfinished"]),
        ("block", ["upgrade_unfinished"]),
    ]


def test_crash_in_one_cross_host_check_does_not_stop_the_others(monkeypatch):
    monkeypatch.setattr(subnets, "judge", crash)
    monkeypatch.setattr(sizes, "judge", crash)

    result = check.check({name: {"identity": {"machine_id": "a" * 32}} for name in "ab"}, {}, 2)

    problems = result["hosts"]["a"]["problems"]
    assert [each["id"] for each in problems] == ["machine_id_duplicate", "check_crashed"]
    assert failed(result["cluster"]["problems"]) == [("block", [each.id for each in sizes.CHECKS])]


def test_crash_in_one_control_node_check_does_not_stop_the_others(monkeypatch):
    monkeypatch.setattr(versions, "_python", crash)
    monkeypatch.setattr(run.localhost, "problem", crash)

    _values, findings = versions.check(None, "2.18.0")

    assert failed(findings) == [("warn", ["python_version"])]
    assert failed(findings, "kubespray_missing")
    assert failed(run.check_hosts({"all": []}, {})) == [("block", ["localhost_in_inventory"])]


def test_crash_while_locating_kubespray_blocks_and_no_control_node_check_passes(monkeypatch):
    monkeypatch.setattr(resolved.collection, "find", crash)
    _values, judged = resolved.check(None, {}, {})
    assert (failed(judged.problems)[0][0], judged.passed) == ("block", [])


def test_crash_in_one_inventory_settings_check_does_not_stop_the_others(monkeypatch):
    monkeypatch.setattr(wrong, "_kubernetes", crash)
    judged = wrong.judge(
        [], {"github_url": "x"}, kubespray_versions.read("2.32.0", "", lambda _name: None)
    )
    assert [each["id"] for each in judged.problems] == ["download_url_invalid", "check_crashed"]
    assert "registry_invalid" in judged.passed

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host.collect import PARTS
from ansible_collections.k8n.cluster.plugins.module_utils._problems import warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import judge
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host.answer import Answer
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Check,
    Host,
    Skipped,
    Stage,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.registry import THRESHOLDS

HOST = Host("n1", frozenset({"etcd"}))
CHECKS = (
    Check("a_bad", "a is good", "warn", Stage.SYSTEM),
    Check("b_bad", "b is good", "warn", Stage.SYSTEM),
)
PROBLEM = warn("a_bad", "a is bad.", "Fix it.")


@pytest.fixture
def subject(monkeypatch):
    """Return a function that replaces all modules that turn host data into findings with a single fake one."""

    def put(function, **more):
        module = SimpleNamespace(CHECKS=CHECKS, judge=function, **more)
        monkeypatch.setattr(judge, "JUDGES", {"a": module})

    return put


def test_host_check_receives_the_collected_data_and_its_findings_appear_in_the_result(subject):
    seen = []

    def function(found, host):
        seen.append((found, host))
        yield PROBLEM

    subject(function)

    state = {"ran": True}
    judged = judge.judge(Answer(True, "lxc", {"a": {"x": 1}, "kubeadm": state}, {}), HOST)

    assert seen == [({"x": 1, "root": True, "container": "lxc", "kubeadm": state}, HOST)]
    assert (judged.problems, judged.passed, judged.unknown) == ([PROBLEM], ["b_bad"], [])


@pytest.mark.parametrize(
    ("answer", "reason"),
    [
        (None, "Ansible could not run a module on the host."),
        (
            Answer(True, None, {"a": None}, {"a": "it was not done after 5 s"}),
            "The check could not collect its data on the host: it was not done after 5 s.",
        ),
        (
            Answer(False, None, {}, {"": "Killed."}),
            "The check could not collect its data on the host: Killed.",
        ),
        (
            Answer(False, None, {}, {}),
            "The check could not collect its data on the host: nothing was returned.",
        ),
    ],
)
def test_host_checks_are_unknown_if_their_data_could_not_be_collected(subject, answer, reason):
    def function(found, _host):
        if found["x"] < 1:
            yield PROBLEM

    subject(function)

    judged = judge.judge(answer, HOST)

    assert judged.unknown == [("a_bad", reason), ("b_bad", reason)]
    assert (judged.problems, judged.passed) == ([], [])


def test_control_characters_from_a_host_are_sanitised_in_findings(subject):
    def function(found, _host):
        yield warn("a_bad", f"It says {found['x']}.", f"Ask {found['x']}.")
        yield Skipped("b_bad", f"It says {found['x']}.")

    subject(function)

    judged = judge.judge(Answer(True, None, {"a": {"x": "\x1b[31m\n"}}, {}), HOST)

    assert judged.problems == [warn("a_bad", "It says ?[31m?.", "Ask ?[31m?.")]
    assert judged.skipped == [("b_bad", "It says ?[31m?.")]


def test_check_that_crashes_midway_still_reports_its_earlier_findings(subject):
    """If a check module crashes halfway, the checks that it has not reached must not be reported as passed."""

    def function(_found, _host):
        yield PROBLEM
        raise KeyError("y")

    subject(function)

    judged = judge.judge(Answer(True, None, {"a": {}}, {}), HOST)

    assert [each["id"] for each in judged.problems] == ["a_bad", "check_crashed"]
    assert ([each.id for each in judged.unknown], judged.passed) == (["b_bad"], [])


def test_data_request_sent_to_a_host_includes_the_options_of_every_check_module(subject):
    subject(None, wants=lambda host: {"names": [host.name]})

    assert judge.wants(HOST) == {"etcd_member": True, "names": ["n1"], "left_out": []}


def test_no_two_check_modules_use_the_same_key_in_the_data_request_sent_to_a_host():
    """The requests of all check modules are merged into one dictionary, so a shared key would overwrite one of them."""
    settings = {"directories": {"etcd": "/srv/etcd"}, "ports": [], "downloads": {}}
    member, worker = (
        Host("n1", frozenset({group}), settings=settings, thresholds=THRESHOLDS)
        for group in ("etcd", "kube_node")
    )
    own = [module.wants for module in judge.JUDGES.values() if hasattr(module, "wants")]
    assert len(own) > 2
    for host in (member, worker):
        keys = [key for wants in own for key in wants(host)] + ["etcd_member", "left_out"]
        assert len(set(keys)) == len(keys)
    assert judge.wants(worker)["etcd_data_dir"] == "/srv/etcd"


def test_data_is_not_collected_on_the_host_if_all_checks_that_use_it_are_off(subject):
    subject(None)

    assert judge.wants(HOST, {"a_bad"})["left_out"] == []
    assert judge.wants(HOST, {"a_bad", "b_bad", "c_bad"})["left_out"] == ["a"]


def test_every_host_check_module_has_a_matching_data_collector():
    assert set(judge.JUDGES) <= set(PARTS)


def test_no_check_id_or_threshold_is_defined_by_two_host_check_modules():
    modules = judge.JUDGES.values()
    checks = [check.id for module in modules for check in module.CHECKS]
    thresholds = [name for module in modules for name in getattr(module, "THRESHOLDS", {})]

    assert len(set(checks)) == len(checks)
    assert len(set(thresholds)) == len(thresholds)

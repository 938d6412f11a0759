# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test how Kubespray's drain variables and accepted PodDisruptionBudgets decide whether a plan is blocked."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import options
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.draining import drains
from recorded_cluster import DRAIN, NEW, cluster, planned, record, with_worker

BLOCKED = {**DRAIN, "forbidden": ["ns/a", "ns/b"]}


@pytest.mark.parametrize(
    ("name", "value", "upgrade"),
    [
        ("drain_nodes", False, True),
        ("drain_fallback_enabled", True, True),
        ("upgrade_node_fail_if_drain_fails", False, True),
        ("allow_ungraceful_removal", True, False),
    ],
)
def test_drain_variable_overrides_a_disruption_budget_only_in_the_playbook_that_reads_it(
    name, value, upgrade
):
    passed = drains.effective(BLOCKED, {name: value}, (), upgrade)
    assert drains.obstacle(passed) is None
    assert name in passed["notes"][0]
    assert drains.obstacle(drains.effective(BLOCKED, {name: value}, (), not upgrade))


def removal(drain, *accepted):
    forecast = {NEW: drains.effective(drain, {}, accepted, False)}
    return planned(cluster(found=with_worker()), forecast, known=record(NEW))


def test_node_removal_is_refused_until_every_blocking_disruption_budget_is_accepted():
    assert removal(BLOCKED, "ns/a").refused[0][1].endswith("-e k8n_accept_budgets=ns/a,ns/b")
    effects = removal(BLOCKED, "ns/a", "ns/b").steps[0].effects
    assert effects[1].startswith("Accepted PodDisruptionBudgets: ns/a, ns/b.")


def test_node_removal_is_refused_if_a_pod_has_two_budgets_or_the_drain_is_unpredictable():
    both = {**DRAIN, "overlapping": [{"pod": "ns/db", "budgets": ["ns/a", "ns/b"]}]}
    assert "more than one PodDisruptionBudget: ns/db (ns/a, ns/b)" in removal(both).refused[0][0]
    assert "cannot be predicted" in removal({**DRAIN, "overlapping": 3}).refused[0][0]


def test_k8n_confirm_and_k8n_repair_are_ignored_in_the_inventory_but_accepted_budgets_are_not():
    given = {"k8n_confirm": "a,b", "k8n_repair": "true", "k8n_accept_budgets": ["ns/a"]}
    assert options.read({}, given) == options.Options(budgets=("ns/a",))
    assert (
        options.read(given, given).arguments()
        == " -e k8n_confirm=a,b -e k8n_repair=true -e k8n_accept_budgets=ns/a"
    )


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("k8n_confirm", True),
        ("k8n_repair", "maybe"),
        ("k8n_repair", []),
        ("k8n_accept_budgets", "db"),
    ],
)
def test_error_for_an_invalid_plan_option_names_the_variable_and_its_value(name, value):
    with pytest.raises(RefusedError) as raised:
        options.read({name: value}, {name: value})
    assert raised.value.msg.startswith(f"{name} is {value!r}; expected ")

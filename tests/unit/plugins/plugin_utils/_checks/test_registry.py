# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests that each check is declared once, and that other tables of checks match the declarations."""

from __future__ import annotations

import re
from collections import Counter
from pathlib import Path

import ansible_collections.k8n.cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import declared
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.assertions import (
    asserted,
    current,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit import explain
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    ASSERTION,
    CONTROLLER,
    INVENTORY,
    Stage,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.registry import (
    REGISTRY,
    fixed_by,
    stage,
)

ROOT = Path(next(iter(ansible_collections.k8n.cluster.__path__)))
DECLARED = [check for module in declared.modules() for check in module.CHECKS]


def repeated(names: list[str]) -> list[str]:
    return [name for name, number in Counter(names).items() if number > 1]


def test_every_check_is_declared_once() -> None:
    assert repeated([check.id for check in DECLARED]) == []
    assert sorted(REGISTRY) == sorted(check.id for check in DECLARED)


def test_check_ids_and_kubespray_assertion_ids_never_collide() -> None:
    assert repeated([name for check in DECLARED for name in check.kubespray]) == []
    names = [*REGISTRY, *asserted()]
    assert repeated(names) == []


def test_alias_lookup_tables_match_the_assertion_ids_that_checks_declare() -> None:
    assert {name: check.id for name, check in asserted().items()} == {
        name: check.id for check in DECLARED for name in check.kubespray
    }


def test_every_kubespray_assertion_with_an_explanation_belongs_to_a_registered_check() -> None:
    assert set(explain._WORDS) - set(asserted()) == set()


def test_control_node_and_inventory_checks_are_ordered_before_host_checks() -> None:
    first = {CONTROLLER: Stage.CONTROLLER, INVENTORY: Stage.INVENTORY, ASSERTION: Stage.INVENTORY}
    for check in REGISTRY.values():
        assert first.get(check.place, check.stage) == check.stage and (check.place in first) is (
            check.stage in first.values()
        ), check.id
    assert stage("unreachable") < stage("host_not_ready") < stage("sudo_missing")
    assert stage("none_of_ours") == Stage.LAST


def test_fixes_that_checks_attribute_to_the_prepare_role_match_the_tasks_of_that_role() -> None:
    text = (ROOT / "roles" / "prepare" / "tasks" / "fixes.yml").read_text(encoding="utf-8")
    named = set(re.findall(r"'(\w+)': _?prepare_", text))
    assert named == {check.fixed_by_prepare for check in DECLARED} - {None}


def test_enabled_steps_of_the_prepare_role_map_to_the_ids_of_the_checks_that_they_fix() -> None:
    assert fixed_by(frozenset()) == frozenset()
    assert fixed_by(frozenset({"own_name_lookup", "python"})) == {
        "sudo_slow",
        "sudo_timed_out",
        "python_missing",
    }


def test_assertion_id_resolves_to_its_check() -> None:
    assert current("stop_if_memory_is_too_small_for_nodes") == "memory_low"
    assert current("stop_if_something_new") == "stop_if_something_new"

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for variable precedence and for values that cannot be evaluated."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.collection import (
    KubesprayError,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import files
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.values import Values

DEFAULTS = "kubespray_defaults/defaults/main/main.yml"
CONSTANTS = "kubespray_defaults/vars/main.yml"


def test_inventory_overrides_defaults_but_not_role_vars_or_extra_vars(
    write: Callable[..., Path], values: Callable[..., Values]
) -> None:
    write(
        **{
            DEFAULTS: {"a": "default", "b": "default", "c": "default", "d": "{{ a }}-{{ b }}"},
            CONSTANTS: {"c": "constant", "e": "constant"},
        }
    )
    found = values(extra={"e": "extra"}, b="inventory", c="inventory")
    assert [found.get(name) for name in "abcde"] == [
        "default", "inventory", "constant", "default-inventory", "extra",
    ]  # fmt: skip


def test_role_default_overrides_the_value_in_kubespray_defaults(
    write: Callable[..., Path], values: Callable[..., Values]
) -> None:
    write(**{DEFAULTS: {"a": "shared"}, "kubernetes/node/defaults/main.yml": {"a": "own"}})
    assert values().get("a") == "own"


def test_missing_facts_default_to_those_of_an_x86_64_debian_host(
    write: Callable[..., Path], values: Callable[..., Values]
) -> None:
    write(**{DEFAULTS: {"a": "{{ ansible_architecture }} {{ ansible_facts['os_family'] }}"}})
    assert values().get("a") == "x86_64 Debian"
    assert values(facts={"architecture": "aarch64"}).get("a") == "aarch64 Debian"


def test_undefined_broken_or_wrongly_typed_value_is_none(
    write: Callable[..., Path], values: Callable[..., Values]
) -> None:
    write(
        **{DEFAULTS: "a: '{{ nowhere }}'\nb: '{{ 1 / 0 }}'\nc: '{{ ( }}'\nd: many\ne: !vault x\n"}
    )
    found = values()
    assert [found.get(name) for name in ("a", "b", "c", "missing")] == [None] * 4
    assert (found.number("d"), found.flag("d"), found.text("d")) == (None, None, "many")
    assert (found.number("missing"), found.flag("missing"), found.text("missing")) == (None,) * 3


@pytest.mark.parametrize(
    ("conditions", "holds"),
    [
        (None, True),
        ([], True),
        (False, False),
        ("plugin == 'calico'", True),
        (["plugin == 'calico'", "mode == 'ipvs'"], False),
        ("seen.rc == 0", None),
        (["seen.rc == 0", "mode == 'ipvs'"], False),
    ],
)
def test_when_condition_evaluates_to_true_false_or_none_if_it_needs_run_time_results(
    conditions: object, holds: bool | None, values: Callable[..., Values]
) -> None:
    assert values(plugin="calico", mode="nftables").holds(conditions) is holds


@pytest.mark.usefixtures("tested_core")
def test_invalid_yaml_error_names_the_file(
    write: Callable[..., Path], values: Callable[..., Values]
) -> None:
    root = write(**{DEFAULTS: "a: [\n", "network_facts/tasks/main.yml": "- a: ["})
    with pytest.raises(KubesprayError) as caught:
        values()
    said = str(caught.value)
    assert said.startswith(
        f"{root}/roles/kubespray_defaults: cannot read the variables of this Kubespray role: "
    )
    assert "-m pip install distlib && ansible-galaxy collection" in said
    with pytest.raises(KubesprayError, match=r"main\.yml, line 2: .* is not YAML"):
        files.tasks(root / "roles/network_facts/tasks/main.yml")


def test_role_defaults_load_even_if_task_modules_are_not_installed(
    write: Callable[..., Path], values: Callable[..., Values]
) -> None:
    role = "kubernetes/node"
    write(
        **{
            f"{role}/defaults/main.yml": {"a": "own"},
            f"{role}/tasks/main.yml": [{"nowhere.at_all.module": {}}],
            f"{role}/handlers/main.yml": [{"nowhere.at_all.module": {}}],
            f"{role}/meta/main.yml": {"dependencies": ["nowhere"]},
        }
    )
    assert values().get("a") == "own"

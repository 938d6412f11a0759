# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.registered import (
    RegisteredError,
    of_hosts,
    result,
)

VARIABLES = {"settings": {"a": 1}, "text": "x"}
OF_HOSTS: dict[str, dict[str, Any]] = {"n1": {"probe": 1}, "n2": {}, "n3": {"probe": 3}}
TASK = {
    "hostvars": SimpleNamespace(raw_get=OF_HOSTS.__getitem__),
    "ansible_play_hosts": ["n3", "n2", "n1"],
}


@pytest.mark.parametrize("given", ["settings", {"a": 1}])
def test_task_result_can_be_passed_as_a_registered_variable_name_or_a_dictionary(
    given: object,
) -> None:
    assert result(given, VARIABLES) == {"a": 1}


@pytest.mark.parametrize(
    ("given", "shown"), [("none", "'none'"), ("text", "'text'"), (3, "3"), (None, "nothing")]
)
def test_value_that_is_neither_a_dictionary_nor_a_registered_variable_is_rejected(
    given: object, shown: str
) -> None:
    with pytest.raises(RegisteredError) as raised:
        result(given, VARIABLES)

    assert str(raised.value) == (
        f"is {shown}, it must be a dictionary, or the name of a registered variable that holds one"
    )


def test_registered_variable_is_looked_up_on_every_host_of_the_play() -> None:
    assert list(of_hosts("probe", TASK).items()) == [("n3", 3), ("n2", None), ("n1", 1)]


def test_dotted_variable_name_selects_a_nested_dictionary_of_per_host_results() -> None:
    known = {**TASK, "parts": {"probes": {"n1": 1, "gone": 2, "n3": 3}}}
    assert list(of_hosts("parts.probes", known).items()) == [("n3", 3), ("n1", 1)]
    with pytest.raises(RegisteredError):
        of_hosts("parts.others", known)


def test_variable_name_that_no_host_defines_is_rejected() -> None:
    with pytest.raises(RegisteredError) as raised:
        of_hosts("prob", TASK)

    assert str(raised.value) == (
        "is 'prob', but no host has that variable; it must be a dictionary, or the name of a "
        "registered variable that holds one"
    )


def test_per_host_results_passed_as_a_dictionary_are_returned_as_a_copy() -> None:
    given: dict[str, object] = {"other": {}}

    assert of_hosts(given, TASK) == given
    assert of_hosts(given, TASK) is not given

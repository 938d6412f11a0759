# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that nested variables are evaluated once, with the same values as in plain Ansible."""

from __future__ import annotations

import itertools
from typing import Any

import pytest
from ansible import template
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.playbook.task import Task
from ansible.utils import unsafe_proxy
from ansible.vars import hostvars
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import compiled_templates

pytestmark = pytest.mark.skipif(
    compiled_templates.HAS_ENGINE, reason="this ansible-core evaluates only what a template uses"
)
TWICE = ["{{ inner }}", "{{ inner }}"]


def templar(**variables: Any) -> Any:
    compiled_templates.enable()
    return template.Templar(DataLoader(), variables)


def evaluated(its: Any, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Return a list that records each template that the templar evaluates from now on."""
    texts = []
    evaluate = its.do_template

    def noted(text: str, **options: Any) -> Any:
        texts.append(text)
        return evaluate(text, **options)

    monkeypatch.setattr(its, "do_template", noted)
    return texts


@pytest.mark.parametrize("inner", ["{{ name | lower }}", "{{ lookup('vars', 'name') | lower }}"])
def test_variable_is_evaluated_once_for_a_tasks_conditions_and_once_for_its_arguments(
    inner: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    its = templar(inner=inner, name="A")
    texts = evaluated(its, monkeypatch)
    task = Task()
    task.when, task.args = ["inner == 'a'", "inner != 'b'"], {"both": TWICE}
    assert task.evaluate_conditional(its, its.available_variables)
    its.available_variables["name"] = "B"
    task.post_validate(its)
    assert task.args == {"both": ["b", "b"]}
    assert texts.count(inner) == 2
    # Evaluate the conditions again, as `until` does after each attempt.
    assert not task.evaluate_conditional(its, its.available_variables)


def test_non_deterministic_variable_read_through_the_vars_lookup_is_not_cached() -> None:
    its = templar(outer=TWICE, inner="{{ lookup('vars', 'below') }}", below="{{ next() }}")
    its.environment.globals["next"] = itertools.count().__next__
    assert its.template("{{ outer }}") == ["0", "1"]


def test_variable_is_evaluated_once_per_top_level_template(monkeypatch: pytest.MonkeyPatch) -> None:
    its = templar(outer=TWICE, inner="{{ name | lower }}", name="A")
    texts = evaluated(its, monkeypatch)
    assert its.template("{{ outer }}") == ["a", "a"]
    # Change a variable between templates, as a loop does with its item.
    its.available_variables["name"] = "B"
    assert its.template("{{ outer }}") == ["b", "b"]
    assert texts.count("{{ name | lower }}") == 2


@pytest.mark.parametrize(
    "text",
    [
        "{{ lookup('next') }}",
        "{{ name | next }}",
        "{{ 'constant' | next }}",
        "{{ 1 if name is next else 0 }}",
        "{{ [name] | map('next') | first }}",
        "{{ [name] | select('next') | length }}",
    ],
)
def test_expression_with_an_unknown_lookup_filter_or_test_is_evaluated_on_every_use(
    text: str,
) -> None:
    its = templar(outer=TWICE, inner="{{ below }}", below=text, name="a")
    numbers = itertools.count()
    its.environment.globals["lookup"] = lambda _given: next(numbers)
    its.environment.filters["next"] = lambda _given: next(numbers)
    its.environment.tests["next"] = lambda _given: next(numbers) > 0
    assert its.template("{{ outer }}") == ["0", "1"]


def test_template_that_mutates_a_cached_variable_does_not_affect_other_templates() -> None:
    changes = "{% set _ = inner.numbers.append(2) %}{{ inner.numbers }}"
    its = templar(outer=[changes, changes, "{{ inner.numbers }}"], inner={"numbers": [1]})
    assert its.template("{{ outer }}") == [[1, 2], [1, 2], [1]]


def test_mutation_through_the_vars_dictionary_is_visible_to_subsequent_templates() -> None:
    inner = [1]
    outer = ["{{ inner }}", "{{ vars.inner.append(2) }}", "{{ inner }}"]
    its = templar(outer=outer, inner=inner, vars={"inner": inner})
    assert its.template("{{ outer }}") == [[1], "", [1, 2]]


def test_cached_variable_values_are_not_shared_between_hosts() -> None:
    other = hostvars.HostVarsVars({"said": "{{ inner }}", "inner": "there"}, DataLoader())
    its = templar(outer=["{{ inner }}", "{{ other.said }}", *TWICE], inner="here", other=other)
    assert its.template("{{ outer }}") == ["here", "there", "here", "here"]


@pytest.mark.parametrize("inner", ["-{{ fact }}", "-{{ lookup('vars', 'fact') }}"])
def test_unsafe_fact_is_not_templated(inner: str) -> None:
    its = templar(outer=TWICE, inner=inner, fact=unsafe_proxy.wrap_var("{{ 1 + 1 }}"))
    assert its.template(its.template("{{ outer[1:] }}")) == ["-{{ 1 + 1 }}"]


def test_undefined_variable_raises_even_after_an_earlier_use_with_a_default() -> None:
    its = templar(outer=["{{ inner | default(1) }}", "{{ inner }}"], inner="{{ nowhere }}")
    with pytest.raises(AnsibleError, match="'nowhere' is undefined"):
        its.template("{{ outer }}")

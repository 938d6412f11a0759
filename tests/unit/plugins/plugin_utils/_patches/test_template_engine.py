# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that the patched template engine of ansible-core 2.19+ gives the same results with less work."""

from __future__ import annotations

import copy
import inspect
import itertools
from pathlib import Path
from typing import Any

import pytest
from ansible import constants as C
from ansible import template
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.utils.display import Display
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import (
    compiled_code,
    compiled_templates,
    known_hooks,
)
from jinja2 import Environment

if not compiled_templates.HAS_ENGINE:
    pytest.skip("this ansible-core has no such engine", allow_module_level=True)

from ansible._internal._templating import _engine, _jinja_bits, _lazy_containers
from ansible.module_utils._internal import _deprecator, _stack

trusted = template.trust_as_template
TEMPLATES = [
    "{{ list }}", "{{ facts }}", "{{ name | upper }}{{ facts.a }}", "{{ far }}", "{{ [0] + list }}", "name",
    "{{ missing }}", "{{ missing | default('none') }}", "{{ undefined_too }}", "{{ name | nothing }}", "{{ a b }}",
    r"{{ 'a.b' | regex_replace('^(.*)\.b$', '\1') }}", "{% set a = 1 %}{{ a }}\n",
    "#jinja2: trim_blocks: False\n{{ name }}", "{{ facts | combine({'a': 1}) }}", "{{ lookup('vars', 'name') }}",
    "{{ list | map('upper') | list }}", "{{ (facts | dict2items)[0].value }}",
    "{% for name in list %}{{ name }}{{ lookup('vars', 'name') }}{% endfor %}{{ name }}", "{{ untrusted }}",
    "{% macro m(a) %}{{ a }}{{ far }}{% endmacro %}{{ m(name) }}", "{% set _ = list.append(1) %}{{ list }}",
    "{% for a in list %}{% block b scoped %}{{ a }}{{ name }}{% endblock %}{% endfor %}", "{{ name }}\n{{ 1 / 0 }}",
]  # fmt: skip
CONDITIONS = [
    "name == 'node1'", "missing is defined", "missing", "a b", "name | nothing", "facts.a is match('n')",
    r"'\t' == 't'", "name", "list | length > 2", "{{ name }} == 'node1'",
]  # fmt: skip


@pytest.fixture
def plain(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, undone_patches: None) -> None:
    """Start with an unpatched Ansible and an empty cache."""
    monkeypatch.setattr(C, "DEFAULT_LOCAL_TMP", str(tmp_path))
    monkeypatch.setattr(compiled_code, "_codes", {})


def variables() -> dict[str, Any]:
    """Return test variables. There are enough to activate the patch that wraps only the variables a template reads."""
    chain = {f"v{number}": trusted(f"{{{{ v{number + 1} }}}}") for number in range(60)}
    return {
        **{f"unused{number}": number for number in range(200)},
        **chain, "v60": trusted("{{ list }}"), "far": trusted("{{ v40 }}"), "name": "node1", "untrusted": "{{ 1 + 1 }}",
        "list": ["a", trusted("{{ name }}"), "{{ not_trusted }}"], "facts": {"a": trusted("{{ name }}"), "b": [1]},
        "undefined_too": trusted("{{ missing }}"),
    }  # fmt: skip


def outcome(function: Any, text: str) -> Any:
    """Return the result with its type and tags, or the error that a user would see."""
    try:
        value = function(trusted(text))
    except AnsibleError as exc:
        return type(exc), str(exc)
    return type(value), value, repr(value)


def everything() -> list[Any]:
    templar = template.Templar(DataLoader(), variables())
    return [
        *(outcome(templar.template, text) for text in TEMPLATES),
        *(outcome(templar.evaluate_conditional, text) for text in CONDITIONS),
    ]


@pytest.mark.usefixtures("plain")
def test_templates_give_the_same_values_and_errors_with_and_without_the_patch(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    wanted = everything()
    compiled_templates.enable()
    assert everything() == wanted
    compiled = []
    generate = Environment._generate

    def count(self: Environment, *given: Any, **more: Any) -> Any:
        compiled.append(given)
        return generate(self, *given, **more)

    monkeypatch.setattr(Environment, "_generate", count)
    assert everything() == wanted
    # Simulate another process, which reads the cache files of this one.
    monkeypatch.setattr(compiled_code, "_codes", {})
    assert everything() == wanted
    # Only the template and the condition with an unknown filter are compiled again, in both passes.
    assert len(compiled) == 4


@pytest.mark.usefixtures("plain")
def test_filter_on_a_constant_runs_on_every_render_instead_of_at_compile_time() -> None:
    """If Jinja2 ran the filter at compile time, the cache would freeze a value that should differ on each render."""
    compiled_templates.enable()
    numbers = itertools.count()
    templar = template.Templar(DataLoader(), {})
    environment = templar._engine.environment
    environment.filters["count_up"] = lambda _text: next(numbers)
    for wanted in range(3):
        assert templar.template(trusted("{{ 'a' | count_up }}")) == wanted


@pytest.mark.usefixtures("plain")
def test_same_text_is_cached_separately_as_template_and_condition() -> None:
    """The cache also distinguishes the two ways of escaping backslashes."""
    compiled_templates.enable()
    templar = template.Templar(DataLoader(), {"a": True})
    text = trusted(r"{{ 'a\tb' }}")
    for _again in range(2):
        assert templar.template(text) == r"a\tb"
        assert templar.template(text, escape_backslashes=False) == "a\tb"
        assert templar.evaluate_conditional(trusted("a")) is True
        assert templar.template(trusted("a")) == "a"


@pytest.mark.usefixtures("plain")
def test_included_and_imported_jinja2_files_can_read_the_task_variables(tmp_path: Path) -> None:
    (tmp_path / "part.j2").write_text("{% macro m() %}{{ far }}{% endmacro %}{{ name }} {{ own }}")
    text = "{% set own = 1 %}{% include 'part.j2' %} {% import 'part.j2' as p with context %}{{ p.m() }}"

    def evaluated() -> Any:
        templar = template.Templar(DataLoader(), variables())
        return templar.copy_with_new_env(searchpath=[str(tmp_path)]).template(trusted(text))

    wanted = "node1 1 ['a', 'node1', '{{ not_trusted }}']"
    assert evaluated() == wanted
    compiled_templates.enable()
    assert evaluated() == wanted


@pytest.mark.usefixtures("plain")
def test_only_variables_that_a_template_reads_get_a_lazy_wrapper(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    compiled_templates.enable()
    wrapped = []
    wrap = _lazy_containers._LazyValue.__init__

    def count(self: Any, value: Any) -> None:
        wrapped.append(value)
        wrap(self, value)

    monkeypatch.setattr(_lazy_containers._LazyValue, "__init__", count)
    templar = template.Templar(DataLoader(), variables())
    assert templar.template(trusted("{{ unused7 }}")) == 7
    assert [value for value in wrapped if isinstance(value, int)] == [7]


@pytest.mark.usefixtures("plain")
def test_template_uses_current_values_after_variables_are_changed_added_or_deleted() -> None:
    compiled_templates.enable()
    its = variables()
    templar = template.Templar(DataLoader(), its)
    assert templar.template(trusted("{{ name }}")) == "node1"
    its["name"] = "node2"
    assert templar.template(trusted("{{ name }}{{ facts.a }}")) == "node2node2"
    its["new"] = trusted("{{ name }}")
    del its["v1"]
    assert templar.template(trusted("{{ new }}{{ v1 is defined }}")) == "node2False"
    its["facts"]["a"] = "changed within"
    assert templar.template(trusted("{{ facts.a }}")) == "changed within"


@pytest.mark.usefixtures("plain")
def test_deep_copy_of_the_template_engine_shares_the_variables_of_the_original() -> None:
    compiled_templates.enable()
    its = variables()
    engine = template.Templar(DataLoader(), its)._engine
    copied = copy.deepcopy(engine)
    assert copied is not engine
    assert copied.available_variables is its
    assert copied.template(trusted("{{ list }}")) == engine.template(trusted("{{ list }}"))


@pytest.mark.usefixtures("plain")
def test_deep_copy_shares_strings_but_not_lists() -> None:
    compiled_templates.enable()
    text = trusted("{{ name }}")
    original = {"list": [text]}
    copied = copy.deepcopy(original)
    assert copied["list"] is not original["list"]
    assert copied["list"][0] is text


@pytest.mark.usefixtures("plain")
def test_caller_of_a_warning_is_found_without_inspect_getmodule(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def on_behalf() -> Any:
        _skip_stackwalk = True
        return _stack.caller_frame()

    def warns() -> Any:
        found = on_behalf()
        assert found.frame is inspect.currentframe()
        return found.filename, found.lineno, found.function, _deprecator.get_caller_plugin_info()

    wanted = warns()
    compiled_templates.enable()
    with monkeypatch.context() as patch:
        patch.delattr(inspect, "getmodule")
        assert warns() == wanted


@pytest.mark.usefixtures("plain")
def test_unsupported_ansible_core_is_left_unpatched_with_a_warning(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    warnings: list[str] = []
    monkeypatch.setattr(Display, "warning", lambda _self, text: warnings.append(text))
    monkeypatch.setattr(known_hooks, "__version__", "2.99.0")
    monkeypatch.setattr(_lazy_containers, "_LazyValue", lambda value, more: None)
    monkeypatch.delattr(_jinja_bits, "_TemplateCompileContext")
    before = dict(vars(_jinja_bits.AnsibleEnvironment))
    compiled_templates.enable()
    assert dict(vars(_jinja_bits.AnsibleEnvironment)) == before
    assert not hasattr(_engine.TemplateEngine, "__deepcopy__")
    assert warnings == [
        "The callback k8n.cluster.compiled_templates does not support ansible-core 2.99.0 and is disabled:"
        " ansible._internal._templating._jinja_bits:_TemplateCompileContext,"
        " ansible._internal._templating._lazy_containers:_LazyValue changed."
        " The run is slower; its results are the same."
    ]

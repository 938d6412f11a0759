# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that templates are compiled once for all processes of a run, with unchanged results."""

from __future__ import annotations

import copy
import itertools
import operator
import os
import sys
from pathlib import Path
from typing import Any

import pytest
from ansible import constants as C
from ansible import template
from ansible.parsing.dataloader import DataLoader
from ansible.plugins import loader as loaders
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import (
    compiled_code,
    compiled_templates,
)
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from jinja2 import DictLoader, Environment, TemplateSyntaxError, nodes
from jinja2.nativetypes import NativeEnvironment


class Once(Environment):
    compile = compiled_templates.compile_once


class NativeOnce(NativeEnvironment):
    compile = compiled_templates.compile_once


class Compiled(list[str]):
    """The template sources that Jinja2 actually compiled."""


@pytest.fixture
def kept(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """An empty cache directory for compiled templates."""
    monkeypatch.setattr(C, "DEFAULT_LOCAL_TMP", str(tmp_path))
    another_process(monkeypatch)
    return Path(compiled_code._files().directory)


@pytest.fixture
def compiled(monkeypatch: pytest.MonkeyPatch) -> Compiled:
    texts = Compiled()
    original = Environment.compile

    def compile_(self: Environment, source: Any, *args: Any, **kwargs: Any) -> Any:
        texts.append(source)
        return original(self, source, *args, **kwargs)

    monkeypatch.setattr(Environment, "compile", compile_)
    return texts


def another_process(monkeypatch: pytest.MonkeyPatch) -> None:
    """Simulate a new process: clear the in-memory cache, so that only the files remain."""
    monkeypatch.setattr(compiled_code, "_codes", {})
    monkeypatch.setattr(compiled_code, "_seen", 0)


def test_template_is_compiled_once_for_all_processes(
    kept: Path, compiled: Compiled, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in ("a", "b"):
        for _process in range(2):
            template = Once().from_string("Hello {{ name | upper }}")
            assert template.render(name=name) == f"Hello {name.upper()}"
            another_process(monkeypatch)
    assert compiled == ["Hello {{ name | upper }}"]
    (file,) = kept.iterdir()
    assert file.stat().st_mode & 0o777 == 0o600


def test_compiled_template_is_reused_from_memory_within_a_process(
    kept: Path, compiled: Compiled
) -> None:
    environment = Once()
    environment.from_string("{{ a }}")
    for file in kept.iterdir():
        file.unlink()
    environment.from_string("{{ a }}")
    assert compiled == ["{{ a }}"]
    assert not list(kept.iterdir())


def test_jinja2_environments_with_different_options_do_not_share_compiled_templates(
    kept: Path,
) -> None:
    plain = Once()
    text = "{% if a %}\n[[ a ]]{{ a }}{% endif %}"
    assert plain.from_string(text).render(a=1) == "\n[[ a ]]1"
    assert plain.overlay(trim_blocks=True).from_string(text).render(a=1) == "[[ a ]]1"
    square = plain.overlay(variable_start_string="[[", variable_end_string="]]")
    assert square.from_string(text).render(a=1) == "\n1{{ a }}"
    quoting = plain.overlay(finalize=repr)
    assert quoting.from_string("{{ 'a' }}").render() == "'a'"
    assert plain.from_string("{{ 'a' }}").render() == "a"
    assert NativeOnce().from_string("{{ a }}").render(a=1) == 1
    assert plain.from_string("{{ a }}").render(a=1) == "1"


@pytest.mark.parametrize("text", ["{{ 'a' | count }}", "{{ 'a' is count }}"])
def test_template_with_a_filter_or_test_on_a_constant_is_not_cached(text: str, kept: Path) -> None:
    numbers = itertools.count()
    for wanted in range(2):
        environment = Once()
        for plugins in (environment.filters, environment.tests):
            plugins["count"] = lambda _text: next(numbers)
        assert environment.from_string(text).render() == str(wanted)
    assert not list(kept.iterdir())


@pytest.mark.parametrize(
    ("option", "value"),
    [
        ("block_start_string", "<%"),
        ("block_end_string", "%>"),
        ("variable_start_string", "<<"),
        ("variable_end_string", ">>"),
        ("comment_start_string", "<#"),
        ("comment_end_string", "#>"),
        ("line_statement_prefix", "%"),
        ("line_comment_prefix", "##"),
        ("trim_blocks", True),
        ("lstrip_blocks", True),
        ("newline_sequence", "\r\n"),
        ("keep_trailing_newline", True),
        ("optimized", False),
        ("autoescape", True),
        ("finalize", repr),
        ("extensions", ["jinja2.ext.do"]),
        ("enable_async", True),
    ],
)
def test_each_jinja2_option_is_part_of_the_cache_key(option: str, value: Any, kept: Path) -> None:
    Once().from_string("a")
    options: dict[str, Any] = {option: value}
    Once().overlay(**options).from_string("a")
    assert len(list(kept.iterdir())) == 2


def test_plugin_directories_are_part_of_the_cache_key(
    kept: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for number, loader in enumerate((loaders.filter_loader, loaders.test_loader), 1):
        Once().from_string("{{ a }}")
        assert len(list(kept.iterdir())) == number
        monkeypatch.setattr(loader, "_extra_dirs", ["/a/role/filter_plugins"])
    Once().from_string("{{ a }}")
    assert len(list(kept.iterdir())) == 3


def test_template_files_are_not_cached(kept: Path) -> None:
    """Their compiled code has the file name for error messages, so it cannot be shared. Jinja2 caches it itself."""
    environment = Once(loader=DictLoader({"a": "{{ name }}", "b": "{{ name }}"}))
    for name in ("a", "b"):
        code = environment.get_template(name).root_render_func.__code__
        assert code.co_filename == "<template>"
    assert environment.compile("{{ name }}", "c", "/c.j2").co_filename == "/c.j2"
    assert environment.compile("{{ name }}", raw=True).startswith("from jinja2.runtime import ")
    environment.from_string(nodes.Template([], lineno=1))
    assert not list(kept.iterdir())


@pytest.mark.parametrize("length", [0, 5, 15, 25, 60])
def test_template_is_recompiled_if_its_cache_file_is_truncated(
    length: int, kept: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    Once().from_string("a{{ n }}")
    (file,) = kept.iterdir()
    file.write_bytes(file.read_bytes()[:length])
    another_process(monkeypatch)
    assert Once().from_string("a{{ n }}").render(n=1) == "a1"


@pytest.mark.parametrize(
    ("expression", "constant"),
    [
        ("'%H' | strftime", True),
        ("['a', 'b'] | random", True),
        ("'/etc/passwd' is file", True),
        ("(1 + 2) ~ 'x' | hash('md5')", True),
        ("('a' if false else name) | hash", True),
        ("('a' or name) | hash", True),
        ("('' and name) | hash", True),
        ("(2 < 1 < name) | hash", True),
        ("(name < 1 < 2) | hash", False),
        ("(name or 'a') | hash", False),
        ("('a' if name else 'b') | hash", False),
        ("name | hash", False),
        ("name is defined and other is file", False),
        ("'a' | hash(salt=name)", False),
        ("lookup('file', '/etc/hostname') | hash", False),
        ("{'a': [name]} | to_json", False),
        ("'%H'", False),  # no filter at all
    ],
)
def test_expressions_that_jinja2_may_evaluate_at_compile_time_are_detected(
    expression: str, constant: bool
) -> None:
    environment = Environment()
    environment.filters.update(dict.fromkeys(("strftime", "random", "hash", "to_json"), str))
    environment.tests["file"] = operator.truth
    found = environment.parse(f"{{{{ {expression} }}}}").find_all((nodes.Filter, nodes.Test))
    assert any(compiled_templates._is_constant(node) for node in found) is constant


def test_each_process_compiles_templates_itself_if_the_cache_directory_is_missing(
    kept: Path, compiled: Compiled, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(C, "DEFAULT_LOCAL_TMP", str(kept / "gone"))
    for _process in range(2):
        assert Once().from_string("{{ a }}").render(a=1) == "1"
        another_process(monkeypatch)
    assert compiled == ["{{ a }}", "{{ a }}"]


def test_template_syntax_error_is_the_same_as_without_the_cache(kept: Path) -> None:
    said = []
    for environment in (Environment(), Once()):
        with pytest.raises(TemplateSyntaxError) as caught:
            environment.from_string("{{ a | nothing }}")
        said.append((str(caught.value), caught.value.source))
    assert said[0] == said[1]
    assert said[0][0].startswith("No filter named 'nothing'.")
    assert not list(kept.iterdir())


def test_template_with_a_lone_unicode_surrogate_renders_correctly(kept: Path) -> None:
    assert Once().from_string("\udcff{{ a }}").render(a=1) == "\udcff1"


VARIABLES = {
    "name": "node1",
    "list": [1, "{{ name }}", {"of": "{{ 2 > 1 }}"}],
    "number": "{{ 5 + 3 }}",
    "truth": "{{ name == 'node1' }}",
    "picked": "{{ list | select('string') | list }}",
    "long": "{% for each in list %}{{ loop.index }}{{ ',' if not loop.last }}{% endfor %}",
    "missing": "{{ (nowhere is defined) | ternary('no', 'yes') }}",
}
needs_old_templar = pytest.mark.skipif(
    compiled_templates.HAS_ENGINE, reason="what this ansible-core has: test_template_engine.py"
)


@pytest.fixture(params=[False, True], ids=["without", "with"])
def enabled(request: pytest.FixtureRequest, kept: Path, monkeypatch: pytest.MonkeyPatch) -> bool:
    compiled_templates.enable()
    if not request.param:
        monkeypatch.setattr(template.AnsibleEnvironment, "compile", Environment.compile)
    return bool(request.param)


@needs_old_templar
def test_ansible_templar_returns_the_same_values_with_and_without_the_cache(
    enabled: bool, kept: Path
) -> None:
    templar = template.Templar(DataLoader(), VARIABLES)
    for _again in range(2):
        assert templar.template("{{ list }}") == [1, "node1", {"of": True}]
        assert templar.template("{{ truth }} {{ name }}") == "True node1"
        assert templar.template("{{ truth }}") is True
        assert templar.template("{{ picked }}") == ["node1"]
        assert templar.template("{{ long }}") == "1,2,3"
        assert templar.template("{{ number }}") == "8"
        assert templar.template("{{ missing }}") == "yes"
    assert bool(list(kept.iterdir())) is enabled


@needs_old_templar
def test_deep_copy_of_yaml_shares_strings_but_not_lists(kept: Path) -> None:
    compiled_templates.enable()
    original = DataLoader().load("list:\n  - '{{ name }}'", "defaults.yml")
    copied = copy.deepcopy(original)
    assert copied["list"] is not original["list"]
    assert copied["list"][0] is original["list"][0]
    assert copied["list"][0].ansible_pos == ("defaults.yml", 2, 5)


@needs_old_templar
def test_copied_jinja2_environment_renders_with_its_own_options_despite_the_cache(
    enabled: bool, kept: Path
) -> None:
    """This case is real: ansible.builtin.template renders with a copied environment that has other options.

    The text of its template file may equal that of a variable which is already in the cache.
    """
    templar = template.Templar(DataLoader(), {"name": None})
    text = "{{ name }}a\nb"
    for _again in range(2):
        assert templar.template(text) == "a\nb"
        windows = templar.copy_with_new_env(newline_sequence="\r\n")
        assert windows.template(text) == "a\r\nb"
        native = templar.copy_with_new_env(environment_class=template.AnsibleNativeEnvironment)
        assert native.template("{{ 5 + 3 }}") == 8
        assert templar.template("{{ 5 + 3 }}") == "8"


@needs_old_templar
def test_main_process_loads_the_templates_that_workers_compiled(
    kept: Path, compiled: Compiled, monkeypatch: pytest.MonkeyPatch
) -> None:
    for text in ("{{ a }}", "{{ b }}"):
        Once().from_string(text)
        another_process(monkeypatch)
    (kept / f"__jinja2_{'0' * 64}.cache").write_text("damaged")
    (kept / "ansiballz_cache").mkdir()
    looked = []
    listdir = os.listdir

    def look(path: str) -> list[str]:
        looked.append(path)
        return listdir(path)

    monkeypatch.setattr(os, "listdir", look)
    for _task in range(3):
        compiled_code.take_in()
    assert len(looked) == 1
    for file in kept.glob("*.cache"):
        file.unlink()
    assert Once().from_string("{{ a }}").render(a=1) == "1"
    assert compiled == ["{{ a }}", "{{ b }}"]
    Once().from_string("{{ c }}")
    compiled_code.take_in()
    assert len(looked) == 2


def test_no_compiled_templates_are_preloaded_if_the_cache_directory_is_missing(
    kept: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    Once().from_string("{{ a }}")
    another_process(monkeypatch)
    monkeypatch.setattr(C, "DEFAULT_LOCAL_TMP", str(kept / "gone"))
    compiled_code.take_in()
    assert compiled_code._codes == {}


ENABLE = """
from ansible import template
from ansible.playbook.task import Task
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import compiled_templates

def state():
    return template.AnsibleEnvironment.compile, template.AnsibleJ2Vars.__getitem__, Task.post_validate

{change}
before = state()
compiled_templates.enable()
print("patched:", sum(old is not new for old, new in zip(before, state())))
"""


@needs_old_templar
@pytest.mark.parametrize(
    "change",
    [
        "",
        "Task.post_validate = lambda self, templar, more: None",
        "template.AnsibleJ2Vars.__getitem__ = lambda self, varname: None",
        "template.AnsibleEnvironment.compile = lambda self, source, name, filename, raw, defer_init: None",
        "del template.JinjaPluginIntercept",
    ],
)
def test_changed_ansible_core_is_left_unpatched_with_a_warning(change: str, tmp_path: Path) -> None:
    """Run in a new process, because the patches cannot be undone."""
    command = [sys.executable, "-c", ENABLE.format(change=change)]
    said = isolated_ansible.run(tmp_path, command, PYTHONPATH=os.pathsep.join(sys.path)).stdout
    assert f"patched: {0 if change else 3}" in said
    assert ("k8n.cluster.compiled_templates does not support" in " ".join(said.split())) is bool(
        change
    )

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that facts are converted to variables only once, with the same result as in plain Ansible."""

from __future__ import annotations

import copy
import functools
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
from ansible import constants as C
from ansible.inventory.host import Host
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import connection_loader
from ansible.utils import unsafe_proxy
from ansible.utils.display import Display
from ansible.vars import clean, manager
from ansible.vars.manager import VariableManager
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import cleaned_facts, known_hooks

FACTS = {
    "ansible_hostname": "node1",
    "ansible_processor": ["0", "GenuineIntel"],
    "ansible_memtotal_mb": 2048,
    "ansible_local": {"mine": {"text": "{{ 1 + 1 }}", "_ansible_internal": 1}},
    # Names that Ansible does not allow for facts.
    "ansible_ssh_common_args": "-v",
    "ansible_become_password": "secret",
    "ansible_python_interpreter": "/bin/false",
    "ansible_ssh_host_key_rsa_public": "AAAA",
    "services": {"ssh.service": {"name": "ssh.service", "state": "running"}},
    "_ansible_facts_gathered": True,
    "nothing": None,
}
CACHE = getattr(manager, "FactCache", None)
needs_old_cache = pytest.mark.skipif(
    not CACHE, reason="this ansible-core marks no facts, and its cache keeps them as text"
)


Made = list[str]


@pytest.fixture(autouse=True)
def cache(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """On ansible-core 2.19 and later, switch to the jsonfile fact cache.

    The patch applies only to persistent caches there, because only those store facts as text.
    """
    if not CACHE:
        monkeypatch.setattr(C, "CACHE_PLUGIN", "jsonfile")
        monkeypatch.setenv("ANSIBLE_CACHE_PLUGIN_CONNECTION", str(tmp_path / "facts"))


@pytest.fixture(autouse=True)
def made(monkeypatch: pytest.MonkeyPatch) -> Made:
    """Record each call of Ansible's fact conversion functions, and undo the patch after the test."""
    calls = Made()
    for name in ("namespace_facts", "clean_facts"):
        original = getattr(clean, name)

        @functools.wraps(original)
        def count(facts: Any, name: str = name, original: Any = original) -> Any:
            calls.append(name)
            return original(facts)

        monkeypatch.setattr(clean, name, count)
        monkeypatch.setattr(manager, name, count)
    return calls


class Variables:
    """Ansible's variable manager with two hosts, of which the first has facts."""

    def __init__(self, enable: bool = True, facts: Mapping[str, Any] | None = None) -> None:
        loader = DataLoader()
        self.inventory = InventoryManager(loader=loader, sources=["node1,node2,"])
        self.manager = VariableManager(loader=loader, inventory=self.inventory)
        self.manager.set_host_facts("node1", copy.deepcopy(facts or FACTS))
        if enable:
            cleaned_facts.enable(self.manager)

    def of(self, name: str = "node1") -> dict[str, Any]:
        host: Host | None = self.inventory.get_host(name)
        assert host
        every = self.manager.get_vars(host=host, include_hostvars=False)
        return {key: value for key, value in every.items() if key not in ("groups", "omit")}


def typed(value: Any) -> Any:
    """Return a value with the type of every part and the order of its keys, for exact comparison."""
    if isinstance(value, dict):
        return type(value), [(typed(key), typed(part)) for key, part in value.items()]
    if isinstance(value, (list, tuple)):
        return type(value), [typed(part) for part in value]
    return type(value), value


@pytest.mark.parametrize("injected", [True, False])
@pytest.mark.parametrize("behaviour", ["replace", "merge"])
def test_variables_are_the_same_as_without_the_patch(
    injected: bool, behaviour: str, monkeypatch: pytest.MonkeyPatch, made: Made
) -> None:
    monkeypatch.setattr(C, "INJECT_FACTS_AS_VARS", injected)
    # Also set the environment variable and the module constant, from which ansible-core 2.20 and 2.21 read this
    # setting.
    monkeypatch.setenv("ANSIBLE_INJECT_FACT_VARS", str(injected))
    monkeypatch.setattr(manager, "_INJECT_FACTS", injected, raising=False)
    monkeypatch.setattr(C, "DEFAULT_HASH_BEHAVIOUR", behaviour)
    without, with_it = (Variables(enable) for enable in (False, True))
    for name in ("node1", "node1", "node2"):
        assert typed(with_it.of(name)) == typed(without.of(name))
    first = with_it.of()
    assert first["ansible_local"]["mine"]["text"] == "{{ 1 + 1 }}"
    assert ("_ansible_internal" in first["ansible_local"]["mine"]) is not injected
    assert first["ansible_facts"]["become_password"] == "secret"
    assert "ansible_become_password" not in first
    # clean_facts warns about restricted names, so it must be called only if facts are injected as variables.
    assert ("clean_facts" in made) is injected


def test_facts_are_converted_to_variables_once_per_change_instead_of_once_per_task(
    made: Made,
) -> None:
    variables = Variables()
    for _task in range(3):
        assert variables.of()["ansible_hostname"] == "node1"
    assert made == ["namespace_facts", "clean_facts"]
    variables.manager.set_host_facts("node1", {"ansible_hostname": "renamed", "ansible_new": [1]})
    for _task in range(3):
        changed = variables.of()
        assert (changed["ansible_hostname"], changed["ansible_facts"]["new"]) == ("renamed", [1])
        assert changed["services"] == FACTS["services"]
    assert made == ["namespace_facts", "clean_facts"] * 2


@needs_old_cache
def test_unchanged_facts_are_not_marked_unsafe_again(monkeypatch: pytest.MonkeyPatch) -> None:
    variables = Variables()
    variables.of()
    marked = []
    original = unsafe_proxy._wrap_dict

    def wrap_dict(value: Any) -> Any:
        marked.append(set(value))
        return original(value)

    monkeypatch.setattr(unsafe_proxy, "_wrap_dict", wrap_dict)
    variables.of()
    assert marked == []
    variables.manager.set_host_facts("node1", {"ansible_new": 1})
    variables.of()
    assert {"ssh.service"} in marked


def test_facts_removed_by_clear_facts_are_no_longer_host_variables() -> None:
    variables = Variables()
    assert "services" in variables.of()
    variables.manager.clear_facts("node1")
    assert "services" not in variables.of()
    variables.manager.set_host_facts("node1", {"ansible_hostname": "again"})
    assert variables.of()["ansible_facts"] == {"hostname": "again"}


@needs_old_cache
def test_facts_reloaded_from_the_fact_cache_replace_the_cached_variables() -> None:
    variables = Variables()
    variables.of()
    variables.manager._fact_cache._plugin._cache["node1"] = {"ansible_hostname": "from the disk"}
    assert variables.of()["ansible_facts"] == {"hostname": "from the disk"}


def test_restricted_fact_names_are_filtered_again_after_a_role_adds_a_connection_plugin(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    variables = Variables(facts={"ansible_own_host": "elsewhere"})
    assert variables.of()["ansible_own_host"] == "elsewhere"
    (tmp_path / "own.py").write_text("")
    monkeypatch.setattr(connection_loader, "_extra_dirs", [])
    monkeypatch.setattr(connection_loader, "_paths", None)
    connection_loader.add_directory(str(tmp_path))
    assert "ansible_own_host" not in variables.of()


@needs_old_cache
def test_fact_that_changes_while_facts_are_being_converted_is_visible_on_the_next_read(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    variables = Variables()
    original = unsafe_proxy.wrap_var

    def meanwhile(value: Any) -> Any:
        done = original(value)
        monkeypatch.setattr(unsafe_proxy, "wrap_var", original)
        variables.manager.set_host_facts("node1", {"ansible_hostname": "renamed"})
        return done

    monkeypatch.setattr(unsafe_proxy, "wrap_var", meanwhile)
    assert variables.of()["ansible_hostname"] == "node1"
    assert variables.of()["ansible_hostname"] == "renamed"


def test_variables_added_by_a_task_do_not_leak_to_the_next() -> None:
    variables = Variables()
    for _task in range(2):
        its = variables.of()
        assert "added" not in its["ansible_facts"]
        assert "added" not in its
        its["ansible_facts"]["added"] = its["added"] = True


def test_forked_worker_reuses_converted_facts_but_does_not_cache_new_conversions(
    made: Made, monkeypatch: pytest.MonkeyPatch
) -> None:
    variables = Variables()
    variables.of()
    variables.manager.set_host_facts("node2", {"ansible_hostname": "node2"})
    monkeypatch.setattr(os, "getpid", lambda: -1)
    made.clear()
    for _look in range(2):
        variables.of("node1")
    assert made == []
    for _look in range(2):
        assert variables.of("node2")["ansible_hostname"] == "node2"
    assert made == ["namespace_facts", "clean_facts"] * 2


def test_fact_cache_is_wrapped_only_once() -> None:
    """The cache is not wrapped again for the next play, or if Ansible could not load it."""
    variables = Variables()
    caches: list[Any] = [variables.manager._fact_cache, {}]
    for cache in caches:
        variables.manager._fact_cache = cache
        cleaned_facts.enable(variables.manager)
        assert variables.manager._fact_cache is cache


@pytest.mark.skipif(bool(CACHE), reason="before ansible-core 2.19 there is but one kind of cache")
def test_in_memory_fact_cache_is_not_patched(monkeypatch: pytest.MonkeyPatch) -> None:
    """Caching would be unsafe, because the memory cache returns its own objects and Ansible modifies them in place."""
    monkeypatch.setattr(C, "CACHE_PLUGIN", "memory")
    before = (manager.namespace_facts, manager.clean_facts)
    variables = VariableManager()
    cache = variables._fact_cache
    cleaned_facts.enable(variables)
    assert (variables._fact_cache, manager.namespace_facts, manager.clean_facts) == (cache, *before)


def test_unsupported_ansible_core_is_left_unpatched_with_a_warning(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    warnings: list[str] = []
    monkeypatch.setattr(Display, "warning", lambda _self, text: warnings.append(text))
    monkeypatch.setattr(known_hooks, "__version__", "2.99.0")
    monkeypatch.setattr(manager, "clean_facts", lambda facts, host: facts)
    before = manager.clean_facts
    Variables()
    assert manager.clean_facts is before
    assert warnings == [
        "The callback k8n.cluster.cleaned_facts does not support ansible-core 2.99.0 and is disabled:"
        " ansible.vars.manager:clean_facts changed. The run is slower; its results are the same."
    ]


def test_facts_written_back_to_the_cache_give_the_same_variables() -> None:
    """Cover facts that Ansible updates, and facts that are stored unchanged."""
    without, with_it = (Variables(enable) for enable in (False, True))
    for variables in (without, with_it):
        variables.of()
        variables.manager.set_host_facts("node1", {"ansible_new": 1})
        cache = variables.manager._fact_cache
        if not CACHE:
            cache.set("node2", cache.get("node1"))
    for name in ("node1", "node2"):
        assert typed(with_it.of(name)) == typed(without.of(name))

# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the callback that preloads filter and test plugins, also on an unsupported ansible-core."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from ansible.plugins.loader import Jinja2Loader, filter_loader, test_loader
from ansible.utils.display import Display
from ansible_collections.k8n.cluster.plugins.callback import loaded_filters
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import found_plugins, known_hooks

Calls = list[Any]


def two_tasks(monkeypatch: pytest.MonkeyPatch, enabled: bool = True) -> list[str]:
    """Simulate a run of two tasks, and return the callback's warnings."""
    warnings: list[str] = []
    monkeypatch.setattr(Display, "warning", lambda _self, text: warnings.append(text))
    monkeypatch.setattr(known_hooks, "__version__", "2.99.0")
    # Restore Ansible's state for later tests.
    monkeypatch.setattr(found_plugins, "_found", [])
    for loader in (filter_loader, test_loader):
        monkeypatch.setattr(loader, "get_with_context", loader.get_with_context)
    callback = loaded_filters.CallbackModule()
    monkeypatch.setattr(callback, "get_option", {"enabled": enabled}.get)
    callback.v2_playbook_on_start(None)
    callback.v2_playbook_on_task_start(None, False)
    callback.v2_playbook_on_handler_task_start(None)
    return warnings


def test_filter_and_test_plugins_are_preloaded_before_each_task(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    calls = Calls()

    def all_(self: Jinja2Loader, *args: Any, **kwargs: Any) -> Iterator[Any]:
        calls.append(self.type)
        yield from ()

    monkeypatch.setattr(Jinja2Loader, "all", all_)
    assert two_tasks(monkeypatch, enabled=False) == []
    assert calls == []
    assert two_tasks(monkeypatch) == []
    assert calls == ["filter", "test"] * 2


def test_unsupported_ansible_is_not_patched(monkeypatch: pytest.MonkeyPatch) -> None:
    calls = Calls()
    monkeypatch.setattr(Jinja2Loader, "all", lambda self, kind=None: calls.append(kind))
    assert two_tasks(monkeypatch) == [
        "The callback k8n.cluster.loaded_filters does not support ansible-core 2.99.0 and is disabled:"
        " ansible.plugins.loader:Jinja2Loader.all changed. The run is slower; its results are the same."
    ]
    assert calls == []

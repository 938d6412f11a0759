# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test which ansible-core versions grouped_forks supports, and the state that its workers inherit."""

from __future__ import annotations

import os
from collections.abc import Mapping

import pytest
from ansible.executor.process.worker import WorkerProcess
from ansible.plugins.strategy import StrategyBase, linear
from ansible.utils.display import Display
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import grouped_forks, known_hooks

HOOKS = (
    (StrategyBase, "_queue_task"),
    (StrategyBase, "_wait_on_pending_results"),
    (WorkerProcess, "start"),
)


def enabled(monkeypatch: pytest.MonkeyPatch) -> tuple[list[str], int]:
    """Enable the callback. Return its warnings, and the number of Ansible functions that it replaced."""
    warnings: list[str] = []
    monkeypatch.setattr(Display, "warning", lambda _self, text: warnings.append(text))
    monkeypatch.setattr(known_hooks, "__version__", "2.99.0")
    # Restore the state of Ansible and Python for later tests.
    monkeypatch.setattr(grouped_forks, "_enabled", False)
    monkeypatch.setattr(os, "register_at_fork", lambda **_hooks: None)
    before = {hook: getattr(*hook) for hook in HOOKS}
    for hook, function in before.items():
        monkeypatch.setattr(*hook, function)
    grouped_forks.enable()
    return warnings, sum(getattr(*hook) is not function for hook, function in before.items())


def test_installed_ansible_core_is_patched_without_a_warning(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    assert enabled(monkeypatch) == ([], 3)


@pytest.mark.parametrize(
    ("owner", "name"),
    [(WorkerProcess, "start"), (linear.StrategyModule, "run")],
    ids=["other parameters", "waits in another way"],
)
def test_unsupported_ansible_is_not_patched(
    owner: type, name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(owner, name, lambda self, iterator, play_context: self._queue_task())
    warning = (
        "The callback k8n.cluster.grouped_forks does not support ansible-core 2.99.0 and is disabled:"
        f" {owner.__module__}:{owner.__name__}.{name} changed. The run is slower; its results are the same."
    )
    assert enabled(monkeypatch) == ([warning], 0)


def test_python_isinstance_cache_is_warmed_before_each_worker_is_forked() -> None:
    happened: list[object] = []

    class Asked(Mapping):
        @classmethod
        def __subclasshook__(cls, *kinds: type) -> bool:
            happened.extend(kinds)
            return False

    class Worker:
        """A fake Ansible worker that runs in this process, so the test can observe its isinstance() call."""

        def start(self) -> None:
            happened.append("started")
            assert not isinstance("text", Mapping)

    strategy = StrategyBase.__new__(StrategyBase)
    for _task in range(2):
        # Registering a subclass, as some imports do, clears Python's cache of negative subclass checks.
        Mapping.register(type("Imported", (), {}))
        grouped_forks._held[strategy] = [Worker()]
        grouped_forks._fork(strategy)
    assert [each for each in happened if each in (str, "started")] == [str, "started"] * 2

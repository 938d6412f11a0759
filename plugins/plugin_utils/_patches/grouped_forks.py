# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Fork the workers of a task back to back.

Each fork write-protects the main process's memory, and the kernel copies every page that it writes next. Between two
forks Ansible collects a host's variables, which touches more than a thousand pages. This patch first collects the
variables for all free worker slots, and then forks. A worker whose fork is deferred is called "held". The callback
grouped_forks enables this; see docs/support.md.
"""

from __future__ import annotations

import gc
import os
from collections.abc import Callable, Iterator, Mapping, MappingView, Sequence
from itertools import product
from typing import Any
from weakref import WeakKeyDictionary

from ansible.executor.process.worker import WorkerProcess
from ansible.playbook.task_include import TaskInclude
from ansible.plugins.strategy import StrategyBase

from . import known_hooks

_LINEAR = "ansible.plugins.strategy.linear"
_QUEUE = "ansible.plugins.strategy:StrategyBase._queue_task"
_HOOKS = {
    _QUEUE: "self host task task_vars play_context",
    "ansible.plugins.strategy:StrategyBase._wait_on_pending_results": "self iterator",
    "ansible.executor.process.worker:WorkerProcess.start": "self",
}
# For each Ansible function, the attribute names that its code must contain for this patch to be enabled. If Ansible
# queued or awaited tasks in another way, a worker whose fork this patch defers would never start.
_USES = {
    _QUEUE: {"_workers", "_cur_worker", "_pending_results", "throttle", "is_alive", "start"},
    f"{_LINEAR}:StrategyModule.run": {"_queue_task", "_wait_on_pending_results"},
}
# The (type, abstract base class) pairs that Ansible tests with isinstance in nearly every task. _fork() tests them once
# in advance, so that the workers inherit the cached answers.
_KINDS = tuple(product((bool, dict, list, set, str), (Iterator, Mapping, MappingView, Sequence)))

_enabled = False
# While this is a list, WorkerProcess.start() appends the worker to it instead of forking. While it is None, workers are
# forked at once.
_group: list[WorkerProcess] | None = None
# For each play's strategy, the workers that occupy a slot but have not been forked yet. The keys are weak, so these
# workers are dropped if an error ends the play.
_held: WeakKeyDictionary[StrategyBase, list[WorkerProcess]] = WeakKeyDictionary()
_waiting = False


def enable() -> None:
    """Make the linear strategy fork in groups from now on."""
    global _enabled
    if _enabled or not known_hooks.are_known("grouped_forks", _HOOKS, _USES):
        return
    _enabled = True
    StrategyBase._queue_task = _holding(StrategyBase._queue_task)
    StrategyBase._wait_on_pending_results = _forking(StrategyBase._wait_on_pending_results)
    WorkerProcess.start = _unless_held(WorkerProcess.start)
    # Call gc.freeze only in each forked worker. In the main process, it would keep garbage alive for the whole run.
    os.register_at_fork(after_in_child=gc.freeze)


def _holding(queue_task: Callable[..., None]) -> Callable[..., None]:
    def hold(self: Any, host: Any, task: Any, task_vars: Any, play_context: Any) -> None:
        global _group
        may_hold = _may_hold(self, task)
        # Fork the deferred workers now. Otherwise Ansible, searching for a free worker slot, would take one of theirs,
        # because their processes are not alive yet.
        if not (may_hold and _next_is_free(self)):
            _fork(self)
        held = _held.setdefault(self, [])
        # Defer the fork only if no worker is running. A running worker's result could change hostvars or the inventory
        # before the deferred worker is forked.
        _group = held if may_hold and self._pending_results == len(held) else None
        try:
            queue_task(self, host, task, task_vars, play_context)
        finally:
            _group = None

    return hold


def _unless_held(start: Callable[..., None]) -> Callable[..., None]:
    def start_or_hold(self: WorkerProcess) -> None:
        if _group is None:
            start(self)
        else:
            _group.append(self)

    return start_or_hold


def _forking(wait: Callable[..., Any]) -> Callable[..., Any]:
    def fork_and_wait(self: Any, iterator: Any) -> Any:
        global _waiting
        _fork(self)
        _waiting = True
        try:
            return wait(self, iterator)
        finally:
            _waiting = False

    return fork_and_wait


def _may_hold(strategy: Any, task: Any) -> bool:
    return type(strategy).__module__ == _LINEAR and not (
        # Do not defer forks for a throttled task, because Ansible then does not always use the next worker slot.
        task.throttle
        # Do not defer forks while Ansible waits for results, which is when its debugger reruns a task.
        or _waiting
        # Do not defer forks for an include with a loop. The included files run in the order in which the hosts finish,
        # and forking the hosts closer together could change that order.
        or (isinstance(task, TaskInclude) and (task.loop or task.loop_with))
    )


def _next_is_free(strategy: Any) -> bool:
    worker = strategy._workers[strategy._cur_worker]
    return worker is None or not (worker in _held.get(strategy, ()) or worker.is_alive())


def _fork(strategy: Any) -> None:
    # Fill the caches of the abstract base classes before forking. The first negative issubclass check visits every
    # subclass, and would make each worker copy those memory pages. This is repeated because an import can clear the
    # caches.
    for kind, abstract in _KINDS:
        issubclass(kind, abstract)
    for worker in _held.pop(strategy, ()):
        worker.start()
